#pragma once
// Checks whether a commit, a later run or a stop has superseded a run.

#include <optional>

#include "engine/journal/run_state.h"
#include "engine/module/module_list.h"
#include "engine/resume/finding.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Reports a later run of the recipe that has succeeded, and stops unless that is accepted.
ResumeFinding find_newer_run(const TypedResume& typed, Store& store, const RunRow& row,
                             const RunOptions& options);

/// For an automatic start: returns the error to stop with if the checkout is at another commit.
std::optional<Error> other_commit_error(const TypedResume& typed, const ModuleList& modules,
                                        Store& store, const RunState& state,
                                        const RunOptions& options);

/// Stops an automatic start if an operator has stopped the run.
ResumeFinding find_stop_by_operator(const TypedResume& typed, const RunState& state,
                                    const RunOptions& options);

}  // namespace runbook
