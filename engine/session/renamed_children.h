#pragma once
// Recognises a called recipe whose group an edit has renamed. That must precede its first line,
// because its secrets and handles would otherwise get new names, and lose their checks.

#include <string>

#include "engine/step/session.h"

namespace runbook {

/// Returns the fingerprint of the parameters that a caller has passed.
std::string arguments_fingerprint(const Json& passed, const SecretVault& vault);

/// Called before the child `file` runs at `path`. Throws SessionStop with Error(step_renamed) if
/// missing work lies in an equal call. REQUIRES: the file's source is recorded.
void check_child_renamed(Session& session, const std::string& path, const std::string& file,
                         const Json& passed);

/// Returns lua::ChildRecipe::prefix for the child at `path`: the recorded one, or an unused one.
std::string child_prefix(const RunState& state, const std::string& path);

}  // namespace runbook
