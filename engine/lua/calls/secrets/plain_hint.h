#pragma once
// Points to the option `plain` when a field of a kept table is rejected in a command line.

#include "engine/base/secrets/secret.h"
#include "engine/io/loop.h"

namespace runbook::lua {

/// Returns the result of `call`. Extends the hint of Error(secret_in_arguments) if `options`, which
/// have the values of secrets, contain such a field. Both references must outlive the task.
Task<Json> with_plain_hint(const SecretVault& vault, const Json& options, Task<Json> call);

}  // namespace runbook::lua
