#pragma once
// What a parameter can be, from what the project has: runs, steps, recipes, their parameters.

#include "engine/cli/completion/complete.h"

namespace runbook {

/// Returns the values that a parameter can have: its choices, else all of the kind that its `value`
/// ("STEP") or its own name ("run") says; none for free text, and no runs, steps or keys before
/// there is a store. `word` is half typed: the caller picks what begins so. `context.arguments` has
/// what was typed before. Throws Error if that run or recipe is not there, or cannot be read.
Candidates values_of(Context& context, const CommandParameter& parameter, const std::string& word);
/// Returns whether values_of() knows how to find values; for free text it does not.
bool has_values(const CommandParameter& parameter);

}  // namespace runbook
