#pragma once
// Recognises a called recipe whose group an edit has renamed. The checks for renamed steps cannot:
// under a new name the child's secrets are different ones, and so are its once calls.

#include <string>

#include "engine/step/session.h"

namespace runbook {

/// Returns the fingerprint of the parameters that a caller has passed.
std::string arguments_fingerprint(const Json& passed, const SecretVault& vault);

/// Called before the child `file` runs at `path`. If that path is new, and the recipe no longer has
/// an earlier call of this child with equal arguments, throws SessionStop with Error(step_renamed).
/// After --same, the earlier call is renamed instead. REQUIRES: the file's source is recorded.
void check_child_renamed(Session& session, const std::string& path, const std::string& file,
                         const Json& passed);

/// Returns lua::ChildRecipe::prefix for the child at `path`: the recorded one, or an unused one.
std::string child_prefix(const RunState& state, const std::string& path);

}  // namespace runbook
