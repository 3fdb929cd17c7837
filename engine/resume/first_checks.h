#pragma once
// The checks that precede the start of a session. A rejection leaves no trace in the run.

#include <string>
#include <vector>

#include "engine/resume/checked_run.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/resume/finding.h"
#include "engine/session/context/differences.h"

namespace runbook {

/// Decides whether a session may start despite the finding, and throws its stop if not. A finding
/// with a question is asked first. REQUIRES: the caller holds the run's lock.
void admit(const ResumeFinding& finding, RunReporter& reporter);

/// After a restore of the database, only a cancel may proceed. A job relies on the check of its
/// submitter, because nobody can accept the restore in its workspace.
ResumeFinding check_lost_events(Store& store, const RunOptions& options, const std::string& run);

/// Checks the commit, the sources, the parameters and the files, in that order. With `compares`,
/// returns how the context differs from the previous session's. `is_first` is true for the first
/// session of a command.
std::vector<ContextDifference> check_before_session(CheckedRun& run, RunOptions& options,
                                                    DirectoryChange& change, bool is_first,
                                                    bool compares);

}  // namespace runbook
