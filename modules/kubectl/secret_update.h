#pragma once
// Checks and preparations for writing to an existing Secret.

#include <string>
#include <vector>

#include "modules/kubectl/connection.h"

namespace runbook::kubectl {

/// What kubectl.create_secret will do to the live Secret, besides setting its keys.
struct SecretUpdate {
  std::vector<std::string> removed_keys;
  /// A merge patch to send first, unless empty. It removes the last-applied annotation, into which
  /// the server would copy the new values, and transfers the keys from client-side apply.
  Json migration = Json::object();
  bool has_conflict = false;  ///< after the migration, another manager owns a key that changes
};

/// Reads the Secret that the call names. `wanted` is the object to apply. Throws as run() does.
/// Without the option `replace`, it also throws if a key would be removed, or reading is forbidden.
Task<SecretUpdate> plan_secret_update(Call& call, Json wanted);

/// Throws Error(option_invalid) if the option `objects` has a Secret that was read with `keep`.
/// Its values are decoded, so the server would decode them a second time.
Task<void> reject_decoded_secrets(Call& call);

}  // namespace runbook::kubectl
