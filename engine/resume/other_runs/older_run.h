#pragma once
// Checks that a command for an old run is meant for that run.

#include <string>

#include "engine/journal/run_state.h"
#include "engine/module/module_list.h"
#include "engine/resume/finding.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Stops a `resume` that names no run, and has chosen `row` because `latest` has ended.
ResumeFinding find_unnamed_run(const TypedResume& typed, const ModuleList& modules,
                               const RunRow& latest, const RunRow& row, const RunOptions& options);

/// Reports a later run whose changes an undo could revert. Stops the undo unless that run is
/// `accepted`, the run of --despite.
ResumeFinding find_undo_of_later_changes(const TypedResume& typed, const ModuleList& modules,
                                         Store& store, const RunRow& row,
                                         const std::string& accepted, const RunOptions& options);

}  // namespace runbook
