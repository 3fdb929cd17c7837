#pragma once
// Compares a working directory with the one of the run's previous session, before anything is
// recorded. A rejected session leaves no trace in the run, so the next one is compared again.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/resume/checkout/old_commit.h"
#include "engine/resume/files/output_check.h"
#include "engine/resume/finding.h"
#include "engine/session/prepared_run.h"

namespace runbook {

/// Returns whether the run's latest session had another working directory than `options.root`.
bool is_other_directory(const RunOptions& options, const RunState& state);

/// Returns how the files of reachable_sources() differ from the run's: "has changed", by name.
/// REQUIRES: the run has had a session.
std::map<std::string, std::string> source_differences(
    const RunState& state, const std::map<std::string, std::string>& here);

class DirectoryChange {
 public:
  /// All arguments must outlive it. `shared` has the run's saved edits, and is null for a local
  /// store. REQUIRES: the session is not recorded yet.
  DirectoryChange(const RunContext& context, const RunOptions& options, PreparedRun& run,
                  SharedStore* shared);

  /// See check_run_commit(). The command that submits a cluster job has made this check.
  /// Also warns of find_old_commit().
  ResumeFinding check_commit();
  /// Stops with sources_differ, unless --accept-changes is given. A cancel and an undo pass,
  /// because they execute the recorded sources.
  ResumeFinding check_sources();
  /// See check_uncommitted_changes(). Untracked files are a question that only a terminal asks.
  ResumeFinding check_uncommitted_files();
  /// See OutputCheck::check(). Also sets the session's EarlierCheckout.
  ResumeFinding check_files();
  /// Records the accepted files, and the sources that the run has yet to load. REQUIRES: all
  /// checks have passed, and the start of the session is recorded.
  void record();

  OutputCheck files;
  std::vector<Notice> notices;   ///< from the checks
  std::vector<Notice> warnings;  ///< likewise; printed before the notices

 private:
  void add_commit_warning(const std::string& kind, const OldCommit& old);

  Store& store_;
  const RunOptions& options_;
  PreparedRun& run_;
  const RunState& state_;
  bool has_moved_ = false;
  std::optional<event::ValueRecorded> commit_warning_;
  std::optional<event::ValueRecorded> files_warning_;
  std::optional<OldCommit> old_commit_;
  std::vector<OldCommit> old_git_uses_;
  std::string origin_;  ///< "host:/root" of the previous session
  std::optional<std::map<std::string, std::string>> sources_;  ///< of reachable_sources()
};

}  // namespace runbook
