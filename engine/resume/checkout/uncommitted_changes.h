#pragma once
// The check that another working directory has the same uncommitted files as the last session.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/files/edits/missing_work.h"
#include "engine/journal/journal.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"

namespace runbook {

struct UncommittedFinding {
  /// Set if it is certain that only one of the two has modified a tracked file or submodule.
  std::optional<Error> stop{};
  /// The files that only this checkout has added or modified, relative to the repository's root.
  std::vector<std::string> files{};
};

/// Ignored files are exempt, and so are `run_files`, which have their own checks. Without
/// `may_stop`, skips the slow comparison that finds the stop.
UncommittedFinding check_uncommitted_changes(const RunState& state, const RunOptions& options,
                                             std::vector<std::string> run_files, bool may_stop);

/// At the end of an unfinished session: records the versions of the `modified` tracked files that
/// have not changed during it. Those are the operator's, so no other check compares them.
void record_uncommitted_changes(Journal& journal, const std::filesystem::path& root,
                                const std::vector<std::string>& modified);

/// Returns the uncommitted changes that the last session has left without recording its edits, if
/// this checkout has others. `run_files` have their own checks.
std::optional<MissingWork> unrecorded_edits(const std::filesystem::path& root,
                                            const RunState& state,
                                            const std::vector<std::string>& run_files);

/// Returns the text of the lasting warning about such files, and its record.
std::string other_files_warning(const std::vector<std::string>& files);
event::ValueRecorded other_files_event(const std::string& warning);
/// Returns the error for an operator who declines to use them.
Error other_files_error(const RunOptions& options, const std::vector<std::string>& files);

}  // namespace runbook
