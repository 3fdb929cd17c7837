#pragma once
// After a committed fix, finds the finished work that still names the old commit, before
// `resume --update` submits a job. A local session has this in its question about a correction.

#include "engine/resume/finding.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Stops only a terminal, and only once for each move of HEAD.
ResumeFinding find_old_commit_of_job(const TypedResume& typed, Store& store,
                                     const RunOptions& options);

}  // namespace runbook
