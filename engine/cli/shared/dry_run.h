#pragma once
// The dry run of `plan`, `run --dry-run` and `resume --dry-run`.

#include <vector>

#include "engine/cli/shared/command.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns `own` with the options that only a dry run takes.
std::vector<CommandParameter> with_plan_parameters(std::vector<CommandParameter> own);

/// Throws Error(usage) if an option of the dry run is given without --dry-run, or an option that a
/// dry run cannot honour is given with it.
void check_dry_run_options(const Arguments& arguments);

/// Plans a new run of the recipe that the arguments name, or with --continue its unfinished run.
/// Prints the plan and returns the exit code. Creates no state directory.
int plan_new_run(Context& context);

/// Prints the plan for these options, and returns the exit code.
int report_plan(Context& context, Store& store, RunOptions options);

}  // namespace runbook
