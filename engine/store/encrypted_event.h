#pragma once
// A reader without the key cannot hash an event that is partly encrypted. Such an event's payload
// therefore starts with a member "chain": the chain hash after the event.

#include <optional>
#include <string>
#include <string_view>

#include "engine/base/numbers/hash.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns whether events of this type hold an intent: call.begun and call.amended.
constexpr bool holds_intent(int type) {
  return type == 12 || type == 13;
}

/// REQUIRES: `payload` is a JSON object that has a member.
std::string with_chain_hash(std::string_view payload, const Digest& hash);
/// Reverses with_chain_hash().
std::string without_chain_hash(std::string_view payload);
/// Returns the hash that an encrypted event records; nullopt for any other event.
std::optional<Digest> recorded_chain_hash(const StoredEvent& event);

}  // namespace runbook
