#include "engine/lua/calls/secrets/kept_fingerprints.h"

#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/records/kinds.h"

namespace runbook::lua {

event::ValueRecorded kept_fingerprints_event(const SecretVault& vault,
                                             const std::map<std::string, std::string>& secrets) {
  records::StringMap prints;
  for (const auto& [name, value] : secrets) {
    prints[valid_text(name)] = value.size() < kShortestSecret ? "" : vault.fingerprint(value);
  }
  return records::kKeptSecrets.event(prints, to_hex(sha256(dump_json(Json(prints)))).substr(0, 16));
}

std::map<std::string, std::string> kept_fingerprints(const RunState& state) {
  std::map<std::string, std::string> all;
  for (auto& [key, prints] : records::kKeptSecrets.all(state)) {
    all.merge(prints);
  }
  return all;
}

}  // namespace runbook::lua
