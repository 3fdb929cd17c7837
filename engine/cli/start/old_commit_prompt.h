#pragma once
// After a committed fix, asks a terminal about finished work that still names the old commit,
// before `resume --update` submits a job. A local session has this in its question about a
// correction.

#include "engine/cli/shared/command.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Asks once for each move of HEAD. May set `options.from`, and confirm it. Returns
/// false if the run is not to be resumed.
bool ask_about_old_commit(Context& context, Store& store, RunOptions& options);

}  // namespace runbook
