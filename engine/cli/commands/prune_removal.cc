#include "engine/cli/commands/prune_removal.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <system_error>

#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/store/pruner.h"

namespace runbook {
namespace {

constexpr std::size_t kPruneBatch = 50;  // each run of a batch needs a descriptor for its lock
constexpr Timestamp kPrunedRecordLifetime = Timestamp{30} * 24 * 60 * 60 * 1000;
constexpr KeepReason kKeptAfterError{"error", "not removed because of an error"};

/// Also removes read-only directories, which tools such as Go leave. Never follows a link.
std::error_code remove_run_files(const std::filesystem::path& path) {
  namespace fs = std::filesystem;
  std::error_code failed;
  fs::remove_all(path, failed);
  if (failed != std::errc::permission_denied) {
    return failed;
  }
  for (fs::recursive_directory_iterator entry(path, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    std::error_code reported_below;
    if (fs::is_directory(entry->symlink_status(reported_below))) {
      fs::permissions(entry->path(), fs::perms::owner_all, fs::perm_options::add, reported_below);
    }
  }
  fs::remove_all(path, failed);
  return failed;
}

bool is_run_directory_name(const std::string& run) {
  return !run.empty() && !run.starts_with('.') && run.find('/') == std::string::npos;
}

/// The default hint for a store that cannot be written suggests resuming a run.
Error with_prune_hint(Error error) {
  if (error.code == Code::journal_unwritable && error.hint == Error(error.code, "").hint) {
    error.hint = "free a few MiB of disk space or repair the disk, then run the same command again";
  }
  return error;
}

class RunRemover {
 public:
  RunRemover(const Project& project, Clock& clock, Timestamp now)
      : project_(project), clock_(clock), now_(now) {
    if (project.shared) {
      shared_pruner_ = open_shared_pruner(*project.shared);
    } else {
      store_ = open_store(project, OpenMode::read_write);
      local_pruner_ = open_pruner(project.state);
    }
  }

  PruneOutcome remove(std::vector<PruneEntry>& entries) {
    // Oldest first. An entry counts as kept until its rows are gone.
    std::vector<PruneEntry*> selected;
    for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
      if (entry->kept == nullptr) {
        entry->kept = &kKeptAfterError;
        selected.push_back(&*entry);
      }
    }
    try {
      remove_leftover_directories();
      for (std::span<PruneEntry*> rest(selected); !rest.empty();) {
        const std::size_t count = std::min(rest.size(), kPruneBatch);
        shared_pruner_ ? remove_shared_batch(rest.first(count)) : remove_batch(rest.first(count));
        rest = rest.subspan(count);
      }
      const bool directories_are_gone = outcome_.errors.empty();
      compact();
      if (directories_are_gone) {
        pruner().forget_pruned(now_ - kPrunedRecordLifetime);
      }
    } catch (const Error& error) {
      outcome_.errors.push_back(with_prune_hint(error));
    }
    return outcome_;
  }

 private:
  Pruner& pruner() {
    if (shared_pruner_) {
      return *shared_pruner_;
    }
    return *local_pruner_;
  }

  std::vector<std::string> run_directories() const {
    std::vector<std::string> names;
    std::error_code failed;
    for (std::filesystem::directory_iterator entry(project_.state / "runs", failed), end;
         !failed && entry != end; entry.increment(failed)) {
      names.push_back(entry->path().filename().string());
    }
    if (failed && failed != std::errc::no_such_file_or_directory) {
      throw Error(
          Code::store_unreadable,
          fmt::format("cannot list {}: {}", (project_.state / "runs").string(), failed.message()));
    }
    return names;
  }

  void remove_directory(const std::string& run) {
    const std::filesystem::path directory = run_folder(project_, run);
    // Secrets go first, in case something else cannot be removed.
    for (const auto& path :
         {directory / "secrets.json.log", directory / "secrets.json", directory}) {
      if (const std::error_code failed = remove_run_files(path)) {
        outcome_.errors.emplace_back(
            Code::file_unwritable,
            fmt::format("cannot remove {}: {}", path.string(), failed.message()),
            fmt::format("remove it as its owner: rm -rf {}", shell_word(directory.string())));
        return;
      }
    }
  }

  /// Another machine cannot see what still uses a directory here when it prunes the run.
  bool is_unused_copy(const std::string& run) {
    try {
      return shared_pruner_->owns_directory(run_folder(project_, run)) &&
             local_use_of(project_, clock_, run) == nullptr;
    } catch (const Error& error) {
      outcome_.errors.push_back(error);
      return false;
    }
  }

  /// A directory that the store knows nothing about stays: it belongs to a run that is starting, or
  /// to one that is missing from a restored backup.
  void remove_leftover_directories() {
    const std::set<std::string> pruned = pruner().pruned_runs();
    for (const std::string& run : run_directories()) {
      if (pruned.contains(run) && (!shared_pruner_ || is_unused_copy(run))) {
        remove_directory(run);
      }
    }
  }

  /// Returns null, and records why, unless the run is unchanged since it was selected.
  std::unique_ptr<RunLock> lock_unchanged(PruneEntry& entry) {
    const std::string& run = entry.row.id;
    std::unique_ptr<RunLock> lock;
    try {
      if (!is_run_directory_name(run)) {
        throw Error(Code::journal_corrupt, fmt::format("\"{}\" is not a run ID", one_line(run)));
      }
      lock = store_->lock_run(run, "");  // an empty name needs no disk space
    } catch (const Error& error) {
      entry.kept = error.code == Code::run_locked ? &kKeptInUse : &kKeptInaccessible;
      entry.problem = error.code == Code::run_locked ? "" : error.message;
      return nullptr;
    }
    const std::optional<RunRow> row = store_->find_run(run);
    if (row && row->head != entry.row.head) {
      entry.kept = &kKeptInUse;
      return nullptr;
    }
    return lock;
  }

  void remove_batch(std::span<PruneEntry*> batch) {
    std::vector<std::unique_ptr<RunLock>> locks;
    std::vector<PruneEntry*> locked;
    std::vector<std::string> runs;
    for (PruneEntry* entry : batch) {
      if (std::unique_ptr<RunLock> lock = lock_unchanged(*entry)) {
        locks.push_back(std::move(lock));
        locked.push_back(entry);
        runs.push_back(entry->row.id);
      }
    }
    remove_rows(runs);
    for (PruneEntry* entry : locked) {
      entry->kept = nullptr;
      remove_directory(entry->row.id);
    }
  }

  void remove_shared_batch(std::span<PruneEntry*> batch) {
    std::vector<RunRow> rows;
    for (const PruneEntry* entry : batch) {
      rows.push_back(entry->row);
    }
    const std::set<std::string> removed = shared_pruner_->remove_idle_runs(rows, now_);
    for (PruneEntry* entry : batch) {
      const std::string& run = entry->row.id;
      entry->kept = removed.contains(run) ? nullptr : &kKeptInUse;
      if (entry->kept == nullptr && is_run_directory_name(run) && is_unused_copy(run)) {
        remove_directory(run);
      }
    }
  }

  /// Deleting rows needs disk space. If there is none, the logs of these runs provide it.
  void remove_rows(const std::vector<std::string>& runs) {
    try {
      local_pruner_->remove_runs(runs, now_);
    } catch (const Error& error) {
      constexpr std::uintmax_t kFullDisk = std::uintmax_t{16} << 20;
      std::error_code unknown;
      const std::uintmax_t available = std::filesystem::space(project_.state, unknown).available;
      if (error.code != Code::journal_unwritable || unknown || available >= kFullDisk) {
        throw;
      }
      for (const std::string& run : runs) {
        remove_run_files(run_folder(project_, run) / "logs");  // the retry reports a failure
      }
      local_pruner_->remove_runs(runs, now_);
    }
  }

  bool is_idle() {
    return std::ranges::none_of(run_directories(), [this](const std::string& run) {
      return store_->driver_of(run).pid != 0;
    });
  }

  void compact() {
    if (!pruner().needs_compaction()) {
      return;
    }
    const std::uintmax_t before = pruner().size();
    outcome_.compaction = "failed";
    try {
      outcome_.compaction = pruner().compact([this] { return is_idle(); }) ? "done" : "skipped";
    } catch (Error& error) {
      if (error.code == Code::journal_unwritable && local_pruner_) {
        error.hint =
            "the store is intact, but not compacted. Compaction needs free space of about the "
            "store's size, next to it and in $TMPDIR; free some, then run the same command again";
      }
      throw;
    }
    outcome_.store_bytes_freed = before - std::min(before, pruner().size());
  }

  const Project& project_;
  Clock& clock_;
  Timestamp now_;
  std::unique_ptr<SharedPruner> shared_pruner_;
  // Set if the store is local.
  std::unique_ptr<Store> store_;
  std::unique_ptr<LocalPruner> local_pruner_;
  PruneOutcome outcome_;
};

}  // namespace

PruneOutcome remove_selected_runs(const Project& project, Clock& clock, Timestamp now,
                                  std::vector<PruneEntry>& entries) {
  try {
    return RunRemover(project, clock, now).remove(entries);
  } catch (const Error& error) {
    throw with_prune_hint(error);
  }
}

}  // namespace runbook
