#pragma once
// now, random, uuid, env, secret.

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// Returns the functions that these words of a recipe call.
std::vector<HostFunction> value_functions();

/// Reads the secret from the profile, or from `env` or `file` in `options`. Records its
/// fingerprint, and returns its placeholder. Throws Error(secret_missing), and SessionStop if the
/// value has changed since the run used it.
std::string declare_secret(Globals& globals, const Scope& scope, const std::string& given,
                           const Json& options);

}  // namespace runbook::lua
