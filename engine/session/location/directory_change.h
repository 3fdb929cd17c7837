#pragma once
// Compares a working directory with the one of the run's previous session, before anything is
// recorded. A rejected session leaves no trace in the run, so the next one is compared again.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/journal/locations/left_files.h"
#include "engine/session/location/edit_restoration.h"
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
  /// All arguments must outlive it. REQUIRES: the session is not recorded yet.
  DirectoryChange(const ModuleList& modules, const RunOptions& options, PreparedRun& run);

  /// Throws Error(sources_differ), unless --accept-changes is given. A cancel and an undo pass,
  /// because they execute the recorded sources.
  void check_sources();
  /// In a CI or cluster job, restores the run's edits of project files. A dry run only notes them.
  /// Throws Error(file_unwritable).
  void restore_files();
  /// Throws Error(files_differ), unless --accept-files is given or the session is a cancel.
  void check_files();
  /// Records the accepted files, and the sources that the run has yet to load. REQUIRES: both
  /// checks have passed, and the start of the session is recorded.
  void record();

  std::vector<std::string> notices;   ///< from the checks
  std::vector<std::string> warnings;  ///< likewise, for every output format

 private:
  std::string command(const std::string& flags) const;
  [[noreturn]] void refuse_files(const std::map<std::string, LeftFile>& left,
                                 const std::string& list) const;

  const RunOptions& options_;
  PreparedRun& run_;
  const RunState& state_;
  bool has_moved_ = false;
  std::optional<EditRestoration> edits_;
  std::string origin_;  ///< "host:/root" of the previous session
  std::optional<std::map<std::string, std::string>> sources_;  ///< of reachable_sources()
  std::map<std::string, Json> differing_;                      ///< files, with their states here
};

}  // namespace runbook
