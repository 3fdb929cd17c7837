#include "engine/files/inputs/baseline_estimate.h"

#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "engine/base/fs/change_stamp.h"
#include "engine/files/file_state.h"
#include "engine/files/inputs/file_comparison.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

class BaselineEstimate {
 public:
  BaselineEstimate(const RunState& state, const SecretVault& vault, const UsedFiles& used,
                   const SessionRemains& remains)
      : state_(state), vault_(vault), used_(used), remains_(remains) {}

  /// Returns nullopt for a new file.
  std::optional<FileId> earlier_state(const std::string& name, const FileId& now) const {
    const Timestamp idle = now.is_tracked ? remains_.idle.tracked : remains_.idle.untracked;
    if (now.change_time / kNanosecondsPerMillisecond <= idle || now.content == "directory") {
      return now;
    }
    const Json* written = records::kFileState.find(state_, name);
    const FileId* older = remains_.older.find(name);
    const bool is_same =
        written == nullptr
            ? older != nullptr && older->content == now.content
            : matches_file_record(read_file_state(used_.root() / name), *written, vault_);
    if (is_same) {
      return now;
    }
    const std::string& committed = version_in(remains_.committed, name);
    const FileUse use = used_.use_of(name, now.is_tracked);
    if (older == nullptr && written == nullptr && committed.empty() && !use.is_read &&
        !use.inputs.contains(name) && !is_committed_directory(name) && has_new_entries(name)) {
      return std::nullopt;
    }
    if (now.content.empty()) {
      return now;
    }
    FileId file = older == nullptr ? FileId{.content = committed} : *older;
    if (written != nullptr || file.content.empty() || file.content == now.content) {
      file.content = kUnknownContent;
    }
    file.size = now.size;
    file.replaced = committed;
    return file;
  }

  /// Adds a file that has existed, if it may have been deleted after the session.
  void add_deleted(const std::string& name, FileId file, Baseline& baseline) const {
    const Json* written = records::kFileState.find(state_, name);
    if (!baseline.files.contains(name) && used_file_status(used_.root(), name).st_mode == 0 &&
        (written == nullptr || string_field(*written, "type") != "absent") &&
        has_new_entries(name)) {
      baseline.files.emplace(name, std::move(file));
    }
  }

  /// Adds a committed link that has been replaced since the session. It may now lead to a file that
  /// no step has read, so only Git knows what was read through it.
  void add_replaced_link(const std::string& name, const std::string& version,
                         Baseline& baseline) const {
    const struct stat status = used_file_status(used_.root(), name);
    if (!S_ISLNK(status.st_mode) || baseline.files.contains(name) ||
        change_time(status) / kNanosecondsPerMillisecond <= remains_.idle.tracked) {
      return;
    }
    const std::filesystem::path directory = (used_.root() / name).parent_path();
    const std::optional<ProcessResult> blob = run_git(directory, {"cat-file", "blob", version});
    if (!blob || blob->exit != 0) {
      return;
    }
    std::error_code unresolved;  // leaves the target empty, so the link is not compared
    const std::filesystem::path target =
        std::filesystem::relative(directory / blob->out, used_.root(), unresolved);
    FileId link{.content = version, .is_tracked = true};
    link.link_target = target.string();
    baseline.files.emplace(name, std::move(link));
  }

 private:
  bool is_committed_directory(const std::string& name) const {
    const auto next = remains_.committed.lower_bound(name + "/");
    return next != remains_.committed.end() && next->first.starts_with(name + "/");
  }

  /// Returns whether the nearest directory above the file has gained or lost an entry since.
  bool has_new_entries(const std::string& name) const {
    struct stat status {};
    std::filesystem::path directory = (used_.root() / name).parent_path();
    while (::stat(directory.c_str(), &status) != 0 && directory.has_relative_path()) {
      directory = directory.parent_path();
    }
    return change_time(status) / kNanosecondsPerMillisecond > remains_.idle.untracked;
  }

  const RunState& state_;
  const SecretVault& vault_;
  const UsedFiles& used_;
  const SessionRemains& remains_;
};

}  // namespace

Baseline estimate_baseline(const RunState& state, const SecretVault& vault, const UsedFiles& used,
                           const SessionRemains& remains, const Baseline& present) {
  const BaselineEstimate estimate(state, vault, used, remains);
  Baseline baseline{.sequence = last_step_event(state),
                    .time = remains.idle.untracked * kNanosecondsPerMillisecond};
  for (const auto& [name, now] : present.files) {
    if (std::optional<FileId> file = estimate.earlier_state(name, now)) {
      baseline.files.emplace_hint(baseline.files.end(), name, std::move(*file));
    }
  }
  for (const auto& [name, file] : remains.older.files) {
    estimate.add_deleted(name, file, baseline);
  }
  for (const auto& [name, version] : remains.committed) {
    estimate.add_deleted(name, {.content = version, .is_tracked = true}, baseline);
    estimate.add_replaced_link(name, version, baseline);
  }
  for (const std::string& name : recorded_files(state)) {
    estimate.add_deleted(name, {.content = kUnknownContent}, baseline);
  }
  return baseline;
}

}  // namespace runbook
