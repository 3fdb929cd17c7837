#pragma once
// Rejects a mistyped step name before the run acts, also if that step has not started yet.

#include <string>

#include "engine/cli/shared/command.h"
#include "engine/session/run_options.h"

namespace runbook {

inline constexpr CommandParameter kAllowUnknownStepParameter{
    "--allow-unknown-step", "", "accept a step name that is not found in the recipe",
    CommandParameter::Count::optional};

/// Throws Error(step_not_found) if the recipe cannot create the step of --until, or if --approve or
/// --answer name a typo of one of its steps. Also if --until matches only a computed name.
void check_typed_steps(const Context& context, Store& store, const RunOptions& options);

/// Throws Error(step_not_found) if `step` is not in the run and is a typo of a step of its recipe.
void check_skipped_step(const Context& context, const Project& project, Store& store,
                        const RunRow& run, const std::string& step);

}  // namespace runbook
