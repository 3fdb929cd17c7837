#include "engine/session/store_secrets.h"

#include <cstdlib>
#include <string_view>

#include "engine/base/fs/text_file.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/store_variables.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

/// Masking such a word would hide nothing, and would reject every argument that contains it.
bool is_default_password(const SharedStore& store, std::string_view password) {
  return password == "postgres" || password == "password" || password == "runbook" ||
         password == store.roles().front();
}

}  // namespace

std::vector<std::pair<std::string, std::string>> store_secrets(const SharedStore* store) {
  std::vector<std::pair<std::string, std::string>> secrets;
  if (store == nullptr) {
    return secrets;
  }
  for (const std::string& key : store->keys().spellings()) {
    secrets.emplace_back(kStateKeyVariable, key);
  }
  for (const char* name : {kStatePasswordVariable, "PGPASSWORD"}) {
    const char* value = std::getenv(name);
    const std::string password = value == nullptr ? "" : without_line_end(value);
    if (password.size() >= kShortestSecret && !is_default_password(*store, password)) {
      secrets.emplace_back(name, password);
    }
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
