#pragma once
// Anyone who has a signed transaction can broadcast it, so the database holds its bytes encrypted.
//
// In the JSON text of an intent, "raw":"0x…" becomes "raw":"encrypted:BASE64". An event with such
// an intent also records its chain hash (encrypted_event.h). Decryption restores the exact text, so
// hashes are the same in every store.

#include <string>
#include <string_view>

#include "engine/base/numbers/hash.h"
#include "engine/base/state_keys.h"
#include "engine/store/store.h"

namespace runbook::postgres {

/// Throws Error(state_key_missing) if the intent has a transaction and there is no key.
std::string encrypt_intent(std::string_view intent, const StateKeys& keys);
/// A transaction whose key is not listed stays encrypted.
std::string decrypt_intent(std::string_view intent, const StateKeys& keys);

/// Encrypts the transactions of a call.begun or call.amended event, if it has any. `chain_hash` is
/// the hash after the event. Throws as encrypt_intent() does.
void encrypt_event(StoredEvent& event, const Digest& chain_hash, const StateKeys& keys);
/// Restores the event, or leaves it unchanged if a key is not listed.
void decrypt_event(StoredEvent& event, const StateKeys& keys);

}  // namespace runbook::postgres
