#pragma once
// The parameters of a called recipe. Each comes from the caller, else from the record of an earlier
// session, else from its environment variable or its default.

#include <vector>

#include "engine/journal/records/kinds.h"
#include "engine/lua/globals/globals.h"
#include "engine/recipe/header.h"
#include "engine/session/engine_parts.h"

namespace runbook {

struct ChildCall {
  const lua::ChildRecipe& recipe;
  const std::vector<Parameter>& declared;
  const Json& passed;  ///< in stored form
  const Scope& scope;  ///< of the recipe's group
};

/// Checks the parameters, records the call, and returns them in stored form. Throws
/// Error(parameters_invalid), which lists every problem; as a SessionStop if the session only
/// replays. Throws SessionStop if a value has changed although the recipe has done work with it.
Json take_child_inputs(EngineParts& parts, const RunOptions& options, lua::Globals& globals,
                       const ChildCall& call);

/// Returns the parameters that the caller passed.
Json passed_in_record(const records::CalledRecipe& record, const SecretVault& vault);

}  // namespace runbook
