#include "engine/lua/calls/secrets/plain_hint.h"

#include <algorithm>
#include <utility>

#include "engine/base/error.h"
#include "engine/lua/calls/secrets/secret_numbers.h"

namespace runbook::lua {

namespace {

Task<Json> add_plain_hint(const SecretVault& vault, const Json& options, Task<Json> call) {
  try {
    co_return co_await std::move(call);
  } catch (Error& error) {
    const auto is_field = [](const std::string& name) { return name.starts_with(kDerivedPrefix); };
    if (error.code == Code::secret_in_arguments &&
        std::ranges::any_of(
            vault.names_in(options.dump(-1, ' ', false, Json::error_handler_t::replace)),
            is_field)) {
      error.hint +=
          ". If the value is a non-secret field, such as a host name from sops or Vault, add plain "
          "= { 'host' } (with your field's name) to the call that reads it. Then start a new run, "
          "because a secret field stays secret for the whole run";
    }
    throw;
  }
}

}  // namespace

Task<Json> with_plain_hint(const SecretVault& vault, const Json& options, Task<Json> call) {
  if (vault.empty()) {
    return call;
  }
  return add_plain_hint(vault, options, std::move(call));
}

}  // namespace runbook::lua
