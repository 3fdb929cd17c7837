#include "engine/lua/calls/kept_fingerprints.h"

#include <utility>

#include "engine/base/hash.h"
#include "engine/base/json.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/valid_text.h"

namespace runbook::lua {
namespace {

constexpr const char* kKeptSecretsFunction = "kept_secrets";

}  // namespace

event::ValueRecorded kept_fingerprints_event(const SecretVault& vault,
                                             const std::map<std::string, std::string>& secrets) {
  Json prints = Json::object();
  for (const auto& [name, value] : secrets) {
    prints[valid_text(name)] = value.size() < kShortestSecret ? "" : vault.fingerprint(value);
  }
  std::string key = to_hex(sha256(dump_json(prints))).substr(0, 16);
  return {.function = kKeptSecretsFunction, .key = std::move(key), .value = std::move(prints)};
}

std::map<std::string, std::string> kept_fingerprints(const RunState& state) {
  std::map<std::string, std::string> all;
  const std::string prefix = value_key("", kKeptSecretsFunction, "");
  for (const auto& [key, prints] : state.values) {
    if (key.starts_with(prefix)) {
      all.merge(prints.get<std::map<std::string, std::string>>());
    }
  }
  return all;
}

}  // namespace runbook::lua
