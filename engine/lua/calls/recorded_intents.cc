#include "engine/lua/calls/recorded_intents.h"

#include <algorithm>
#include <iterator>

#include "engine/base/secrets/secret.h"
#include "engine/lua/calls/secrets/outside.h"
#include "engine/lua/values.h"

namespace runbook::lua {

std::vector<Json> readable_intents(const SecretVault& vault, const std::vector<Json>& intents) {
  std::vector<Json> all;
  all.reserve(intents.size());
  for (const Json& intent : intents) {
    all.push_back(unescape_keys(vault.reveal(vault.from_references(intent))));
  }
  return all;
}

std::vector<Json> failed_intents(Session& session, const std::string& path,
                                 const std::string& primitive) {
  std::vector<Json> all;
  for (const CallState* call : session.state().calls_of(*session.state().find_step(path))) {
    if (call->primitive != primitive || call->end == CallState::End::ok) {
      continue;
    }
    try {
      std::ranges::move(readable_intents(session.vault, call->intents), std::back_inserter(all));
    } catch (const Error& error) {  // it holds a secret that is not declared again yet
      RB_CHECK(error.code == Code::secret_missing);
    }
  }
  return all;
}

}  // namespace runbook::lua
