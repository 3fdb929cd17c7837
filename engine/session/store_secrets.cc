#include "engine/session/store_secrets.h"

#include <cstdlib>
#include <string_view>

#include "engine/base/secrets/secret_forms.h"
#include "engine/base/state_keys.h"
#include "engine/store/shared_store.h"

namespace runbook {

std::vector<std::pair<std::string, std::string>> store_secrets(const SharedStore* store) {
  std::vector<std::pair<std::string, std::string>> secrets;
  if (store == nullptr) {
    return secrets;
  }
  for (const std::string& key : store->keys().spellings()) {
    secrets.emplace_back(kStateKeyVariable, key);
  }
  const char* password = std::getenv("PGPASSWORD");
  if (password != nullptr && std::string_view(password).size() >= kShortestSecret) {
    secrets.emplace_back("PGPASSWORD", password);
  }
  return secrets;
}

void mask_store_secrets(const SharedStore* store, SecretVault& vault, Redactor& redactor) {
  for (const auto& [name, value] : store_secrets(store)) {
    redactor.add(name, value);
    vault.declare("(shared store)");  // an empty vault conceals nothing
  }
}

}  // namespace runbook
