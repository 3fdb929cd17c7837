#pragma once
// Secrets in text that a pure function writes or reads, such as json.encode: a quote in a password
// is escaped there as any other.

#include <functional>

#include "engine/base/json.h"
#include "engine/base/secrets/secret.h"

namespace runbook::lua {

/// Returns what `compute` makes of options that have placeholders in them. In its result each
/// secret is written as its value needs it there, and is a placeholder again. Where that cannot be
/// done, as for a secret without a value, the placeholders stay as `compute` wrote them. Throws
/// only what `compute` throws for `options`. Calls it up to three times. REQUIRES:
/// vault.keep_found.
Json compute_around_secrets(const SecretVault& vault, const Json& options,
                            const std::function<Json(const Json& options)>& compute);

}  // namespace runbook::lua
