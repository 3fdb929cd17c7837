#include "engine/lua/calls/probed_options.h"

#include "engine/lua/values.h"

namespace runbook::lua {
namespace {

/// False if a secret in it has no value in this session.
bool can_reveal(const SecretVault& vault, const Json& value) {
  try {
    vault.reveal(value);
    return true;
  } catch (const Error& error) {
    if (error.code != Code::secret_missing) {
      throw;
    }
    return false;
  }
}

}  // namespace

Json probed_options(const SecretVault& vault, const Function& function, const Json& recorded) {
  Json options = vault.from_references(recorded);
  for (const Option& option : function.options) {
    const auto found = options.find(std::string(option.name));
    const bool is_credential = option.type == Type::secret || option.is_credential;
    if (is_credential && found != options.end() && !can_reveal(vault, *found)) {
      options.erase(found);
    }
  }
  return unescape_keys(vault.reveal(options));
}

}  // namespace runbook::lua
