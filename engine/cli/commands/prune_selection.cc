#include "engine/cli/commands/prune_selection.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <system_error>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file_lock.h"
#include "engine/base/tick_key.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cluster/schedule.h"
#include "engine/io/loop.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/pseudo_run.h"
#include "engine/journal/records/secret_records.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/service/service.h"
#include "engine/session/schedule_ticks.h"
#include "engine/store/pruner.h"
#include "engine/store/run_conflicts.h"

namespace runbook {
namespace {

constexpr KeepReason kKeptUnfinished{"unfinished", "unfinished"};
constexpr KeepReason kKeptRecent{"recent", "ended within --older"};
constexpr KeepReason kKeptNewest{"newest", "among the newest (--keep)"};
constexpr KeepReason kKeptSuccess{"last_success", "the last successful run of a recipe"};
constexpr KeepReason kKeptState{"state", "wrote the current value of a state key, or removed one"};
constexpr KeepReason kKeptOpenCall{"open_call", "a call has an unknown outcome"};
constexpr KeepReason kKeptService{"service", "a service is still running"};
constexpr KeepReason kKeptRemoteService{"remote_service",
                                        "a service may still be running on another machine"};
constexpr KeepReason kKeptSuperseding{"supersedes",
                                      "stops an older unfinished run from blocking its recipe"};
constexpr KeepReason kKeptSchedule{"schedule", "holds the files of a schedule"};
constexpr KeepReason kKeptKey{"key", "a generated key was never downloaded"};
constexpr KeepReason kKeptGenerated{
    "generated_secret",
    "may have the only copy of a generated secret (remove with --include-keys)"};
constexpr KeepReason kKeptSecrets{"secrets", "kept secrets (--keep-secrets)"};
constexpr KeepReason kKeptDamaged{"damaged", "damaged journal (remove with --include-damaged)"};

/// For information only: files that cannot be read count as empty.
std::uintmax_t bytes_in_directory(const std::filesystem::path& directory) {
  std::uintmax_t bytes = 0;
  std::error_code failed;
  for (std::filesystem::recursive_directory_iterator entry(directory, failed), end;
       !failed && entry != end; entry.increment(failed)) {
    std::error_code unknown;
    if (std::filesystem::is_regular_file(entry->symlink_status(unknown))) {
      const std::uintmax_t size = entry->file_size(unknown);
      bytes += unknown ? 0 : size;
    }
  }
  return bytes;
}

bool has_live_service(Loop& loop, const std::filesystem::path& directory, const std::string& run) {
  Services services(loop, directory, run);
  return std::ranges::any_of(services.names(), [&services](const std::string& name) {
    const ServiceStatus status = services.status(name);
    return status.running || status.supervised;
  });
}

/// Judges the runs of a store, which must be passed to it with the newest first.
class PruneJudge {
 public:
  PruneJudge(Store& store, const Project& project, Clock& clock, const PrunePolicy& policy,
             const std::vector<RunRow>& rows)
      : store_(store),
        project_(project),
        policy_(policy),
        clock_(clock),
        loop_(clock),
        ticks_(store) {
    if (project.shared) {
      stored_ = open_shared_pruner(*project.shared)->describe_runs();
    }
    for (const StateEntry& entry : store.list_state("")) {
      state_writers_.insert(entry.run);
    }
    for (const OpenIntent& intent : store.open_intents("")) {
      with_open_intents_.insert(intent.run);
    }
    find_superseding_runs(rows);
  }

  PruneEntry judge(const RunRow& row) {
    PruneEntry entry{.row = row};
    if (is_unfinished(row)) {
      entry.kept = &kKeptUnfinished;
      return entry;
    }
    const std::optional<RunState> state = read_intact_run_state(store_, row.id);
    entry.kept = reason_in_store(row, state);
    if (entry.kept != nullptr) {
      return entry;
    }
    if (state && state->submission) {
      entry.cluster = state->submission->cluster;
    }
    entry.has_undo = state && !steps_to_undo(*state).empty();
    try {
      project_.shared ? inspect_shared_run(entry, state) : inspect_directory(entry);
    } catch (const Error& error) {
      entry.kept = &kKeptInaccessible;
      entry.problem = error.message;
    }
    // The versions that did not mark commands did not mark generated secrets either.
    if (entry.kept == nullptr && entry.has_secrets && !policy_.include_keys && state &&
        (kGeneratedSecret.exists(*state) || state->old_rules.lacks_command_mark)) {
      entry.kept = &kKeptGenerated;
    }
    return entry;
  }

 private:
  struct Group {
    std::size_t finished = 0;
    bool has_success = false;
  };

  void find_superseding_runs(std::vector<RunRow> rows) {
    ScheduleTicks ticks(store_);
    for (RunRow& row : rows) {
      row = ticks.without_false_tick(std::move(row));
    }
    const auto root_of = [this](const RunRow& row) {
      return shares_state(project_) ? recorded_root(store_, row.id) : "";
    };
    for (const auto& [older, newer] : superseded_runs(rows, root_of)) {
      superseding_.insert(newer);
    }
  }

  const KeepReason* reason_in_group(const RunRow& row, const event::RunCreated& created) {
    const std::string root = shares_state(project_) ? created.root : "";
    const std::string schedule(ticks_.is_tick(row.once_for) ? tick_scope(row.once_for) : "");
    Group& group =
        groups_[{row.recipe, root, created.profile.dump(), created.mocked.dump(), schedule}];
    const bool is_success = static_cast<RunPhase>(row.state) == RunPhase::ok;
    const bool is_last_success = is_success && !group.has_success && !is_pseudo_run(row);
    group.has_success = group.has_success || is_success;
    if (++group.finished <= policy_.keep) {
      return &kKeptNewest;
    }
    return is_last_success ? &kKeptSuccess : nullptr;
  }

  const KeepReason* reason_in_store(const RunRow& row, const std::optional<RunState>& state) {
    if (is_schedule_record(row)) {
      return &kKeptSchedule;
    }
    if (state && is_submitted(*state)) {
      return &kKeptInUse;
    }
    const KeepReason* in_group = state ? reason_in_group(row, state->created) : nullptr;
    if (policy_.ended_before && row.updated > *policy_.ended_before) {
      return &kKeptRecent;
    }
    if (in_group != nullptr) {
      return in_group;
    }
    if (state_writers_.contains(row.id)) {
      return &kKeptState;
    }
    if (with_open_intents_.contains(row.id) || (state && !state->open_calls.empty())) {
      return &kKeptOpenCall;
    }
    if (superseding_.contains(row.id)) {
      return &kKeptSuperseding;
    }
    return state || policy_.include_damaged ? nullptr : &kKeptDamaged;
  }

  /// Only the machine that has started a service can see whether it still runs.
  bool has_remote_service(const std::string& run, const RunState& state) {
    const std::vector<std::string> local = Services(loop_, run_folder(project_, run), run).names();
    return std::ranges::any_of(state.services, [&local](const auto& service) {
      return !service.second.contains("ended") &&
             std::ranges::find(local, service.first) == local.end();
    });
  }

  /// The local directory is at most a partial copy of what the database has.
  void inspect_shared_run(PruneEntry& entry, const std::optional<RunState>& state) {
    const StoredRunFacts& facts = stored_[entry.row.id];
    entry.has_secrets = facts.has_secrets;
    entry.kept = facts.is_in_use ? &kKeptInUse : local_use_of(project_, clock_, entry.row.id);
    if (entry.kept != nullptr) {
      return;
    }
    if (state && !runs_on_cluster(*state) && has_remote_service(entry.row.id, *state)) {
      entry.kept = &kKeptRemoteService;
    } else if (facts.has_undownloaded_key && !policy_.include_keys) {
      entry.kept = &kKeptKey;
      entry.problem = format_sentence("it has the only copy of a key: {}",
                                      CommandLine{"files", entry.row.id, {{"--download"}}});
    } else if (entry.has_secrets && policy_.keep_secrets) {
      entry.kept = &kKeptSecrets;
    } else {
      entry.bytes = facts.bytes;
    }
  }

  void inspect_directory(PruneEntry& entry) {
    const std::filesystem::path directory = run_folder(project_, entry.row.id);
    std::error_code hidden;
    const auto secrets = std::filesystem::status(directory / "secrets.json", hidden);
    if (!std::filesystem::status_known(secrets)) {
      throw Error(Code::file_unreadable,
                  fmt::format("cannot access {}: {}", directory.string(), hidden.message()));
    }
    entry.has_secrets = std::filesystem::exists(secrets);
    if (store_.driver_of(entry.row.id).pid != 0 ||
        FileLock::holder_pid(directory / "children.lock") != 0) {
      entry.kept = &kKeptInUse;
    } else if (has_live_service(loop_, directory, entry.row.id)) {
      entry.kept = &kKeptService;
    } else if (entry.has_secrets && policy_.keep_secrets) {
      entry.kept = &kKeptSecrets;
    } else {
      entry.bytes = bytes_in_directory(directory);
    }
  }

  Store& store_;
  const Project& project_;
  const PrunePolicy& policy_;
  Clock& clock_;
  Loop loop_;
  ScheduleTicks ticks_;
  std::map<std::string, StoredRunFacts> stored_;
  std::set<std::string> state_writers_, with_open_intents_, superseding_;
  std::map<std::vector<std::string>, Group> groups_;
};

}  // namespace

const KeepReason* local_use_of(const Project& project, Clock& clock, const std::string& run) {
  const std::filesystem::path directory = run_folder(project, run);
  if (FileLock::holder_pid(directory / "lock") != 0 ||
      FileLock::holder_pid(directory / "children.lock") != 0) {
    return &kKeptInUse;
  }
  Loop loop(clock);
  return has_live_service(loop, directory, run) ? &kKeptService : nullptr;
}

std::vector<PruneEntry> select_runs_to_prune(Store& store, const Project& project, Clock& clock,
                                             const PrunePolicy& policy) {
  // Listed before the shared rows are read, so that those include everything these runs wrote.
  const std::vector<RunRow> rows = store.list_runs();
  PruneJudge judge(store, project, clock, policy, rows);
  std::vector<PruneEntry> entries;
  for (const RunRow& row : rows) {
    if (policy.recipe.empty() || is_of_recipe(project, row, policy.recipe)) {
      entries.push_back(judge.judge(row));
    }
  }
  if (entries.empty() && !policy.recipe.empty()) {
    throw Error(Code::run_not_found, fmt::format("no runs found for recipe \"{}\"", policy.recipe));
  }
  return entries;
}

}  // namespace runbook
