#pragma once
// The options that a probe gets: those of the interrupted call, read back from the journal.

#include "engine/base/secrets/secret.h"
#include "engine/module/module.h"

namespace runbook::lua {

/// Returns the recorded options with the values of their secrets. A secret that the step itself
/// declares has no value yet, and most probes do not need it, so such an option of Type::secret is
/// left out. Throws Error(secret_missing) if another option contains one.
Json probed_options(const SecretVault& vault, const Function& function, const Json& recorded);

}  // namespace runbook::lua
