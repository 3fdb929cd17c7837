#pragma once
// The checks that precede the start of a session. A rejection leaves no trace in the run.

#include <string>
#include <vector>

#include "engine/resume/checked_run.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/session/context/differences.h"

namespace runbook {

/// After a restore of the database, only a cancel may proceed. A job relies on the check of its
/// submitter, because nobody can accept the restore in its workspace.
void check_lost_events(const RunContext& context, const RunOptions& options,
                       const std::string& run);

/// Checks the commit, the sources, the parameters and the files, in that order. With `compares`,
/// returns how the context differs from the previous session's. `is_first` is true for the first
/// session of a command.
std::vector<ContextDifference> check_before_session(CheckedRun& run, RunOptions& options,
                                                    DirectoryChange& change, bool is_first,
                                                    bool compares);

}  // namespace runbook
