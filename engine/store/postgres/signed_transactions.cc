#include "engine/store/postgres/signed_transactions.h"

#include <functional>
#include <optional>
#include <utility>

#include "engine/base/error.h"
#include "engine/store/encrypted_event.h"

namespace runbook::postgres {
namespace {

// Inside a JSON string the quotes would be escaped, so these match only members.
constexpr std::string_view kRawMember = R"("raw":")";
constexpr std::string_view kAlternativesMember = R"("alternatives":[)";
constexpr std::string_view kEncryptedPrefix = "encrypted:";
constexpr std::string_view kTransactionContext = "transaction";

/// Returns the text with each value of a member "raw" replaced by `change`(value).
std::string replace_raw_values(std::string_view text,
                               const std::function<std::string(std::string_view)>& change) {
  std::string result;
  for (std::size_t member = text.find(kRawMember); member != std::string_view::npos;
       member = text.find(kRawMember)) {
    const std::size_t start = member + kRawMember.size();
    const std::size_t end = text.find('"', start);
    if (end == std::string_view::npos) {
      break;
    }
    result += text.substr(0, start);
    result += change(text.substr(start, end - start));
    text.remove_prefix(end);
  }
  return result += text;
}

std::string encrypt_raw(std::string_view value, const StateKeys& keys) {
  if (keys.empty()) {
    refuse(Code::state_key_missing,
           "a signed transaction must be encrypted, but RUNBOOK_STATE_KEY is not set");
  }
  return std::string(kEncryptedPrefix) + to_base64(keys.encrypt(value, kTransactionContext));
}

/// Returns nullopt if the value's key is not listed.
std::optional<std::string> decrypt_raw(std::string_view value, const StateKeys& keys) {
  if (!value.starts_with(kEncryptedPrefix)) {
    return std::string(value);
  }
  return keys.decrypt(from_base64(value.substr(kEncryptedPrefix.size())), kTransactionContext);
}

}  // namespace

std::string encrypt_intent(std::string_view intent, const StateKeys& keys) {
  return replace_raw_values(intent, [&keys](std::string_view value) {
    return value.starts_with("0x") ? encrypt_raw(value, keys) : std::string(value);
  });
}

std::string decrypt_intent(std::string_view intent, const StateKeys& keys) {
  return replace_raw_values(intent, [&keys](std::string_view value) {
    return decrypt_raw(value, keys).value_or(std::string(value));
  });
}

void encrypt_event(StoredEvent& event, const Digest& chain_hash, const StateKeys& keys) {
  if (event.payload.find(kAlternativesMember) == std::string::npos) {
    return;
  }
  const std::string payload = replace_raw_values(event.payload, [&keys](std::string_view value) {
    // A user's argument that merely looks encrypted must come back unchanged, too.
    const bool is_replaced = value.starts_with("0x") || value.starts_with(kEncryptedPrefix);
    return is_replaced ? encrypt_raw(value, keys) : std::string(value);
  });
  if (payload != event.payload) {
    event.payload = with_chain_hash(payload, chain_hash);
  }
}

void decrypt_event(StoredEvent& event, const StateKeys& keys) {
  if (!recorded_chain_hash(event)) {
    return;
  }
  bool is_complete = true;
  std::string payload =
      replace_raw_values(without_chain_hash(event.payload), [&](std::string_view value) {
        const std::optional<std::string> plain = decrypt_raw(value, keys);
        is_complete = is_complete && plain.has_value();
        return plain.value_or("");
      });
  if (is_complete) {
    event.payload = std::move(payload);
  }
}

}  // namespace runbook::postgres
