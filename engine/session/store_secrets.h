#pragma once
// The secrets of a shared store itself: the team keys and the database password. They are masked,
// but they are not secrets of the run, because each session may have different ones.

#include <string>
#include <utility>
#include <vector>

#include "engine/base/secrets/redactor.h"
#include "engine/base/secrets/secret.h"

namespace runbook {

class SharedStore;

/// Returns their names and values; nothing if `store` is null. A password that is too short to
/// mask, or a well-known default, is left out.
std::vector<std::pair<std::string, std::string>> store_secrets(const SharedStore* store);

/// Makes the vault conceal them. `redactor` is the vault's.
void mask_store_secrets(const SharedStore* store, SecretVault& vault, Redactor& redactor);

}  // namespace runbook
