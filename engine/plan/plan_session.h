#pragma once
// Executes a recipe as a dry run. It takes the place of RunningSession (engine/runner), and leaves
// out probes, final checks, service restarts, `finally` and `on_fail`.

#include "engine/plan/plan.h"
#include "engine/resume/checked_run.h"

namespace runbook {

/// Runs the recipe as far as it can be planned, and sets `steps`, `stop`, `failure` and
/// `finally_count` of the plan, whose strings are not masked yet. REQUIRES: options.dry_run is set,
/// the store is a copy in memory, and the run has taken its inputs. `shared` is the real store, if
/// that is a shared one.
void run_plan_session(const RunContext& context, RunOptions& options, CheckedRun& run,
                      SharedStore* shared, Plan& plan);

}  // namespace runbook
