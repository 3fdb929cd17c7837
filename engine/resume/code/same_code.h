#pragma once
// Recognizes the edits of a step's function that change only comments and formatting.

#include <string>

#include "engine/resume/code/run_versions.h"
#include "engine/step/session.h"

namespace runbook {

/// Removes those edits from `session.replayed.edited`. Executes no code of the recipe.
void ignore_reformatted_steps(Session& session, const RunVersions& versions);
/// Returns whether two Lua files differ at most in that way.
bool is_same_program(const std::string& left, const std::string& right);

}  // namespace runbook
