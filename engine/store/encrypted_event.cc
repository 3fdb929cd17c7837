#include "engine/store/encrypted_event.h"

#include <fmt/core.h>

#include <algorithm>

namespace runbook {
namespace {

constexpr std::string_view kChainMember = R"({"chain":")";
constexpr std::size_t kChainDigits = 2 * sizeof(Digest);
constexpr std::size_t kChainLength = kChainMember.size() + kChainDigits + 2;  // with `",`

}  // namespace

std::string with_chain_hash(std::string_view payload, const Digest& hash) {
  return fmt::format("{}{}\",{}", kChainMember, to_hex(hash), payload.substr(1));
}

std::string without_chain_hash(std::string_view payload) {
  return fmt::format("{{{}", payload.substr(kChainLength));
}

std::optional<Digest> recorded_chain_hash(const StoredEvent& event) {
  const std::string_view payload = event.payload;
  if (!holds_intent(event.type) || !payload.starts_with(kChainMember) ||
      payload.size() < kChainLength) {
    return std::nullopt;
  }
  const std::string_view digits = payload.substr(kChainMember.size(), kChainDigits);
  if (!std::ranges::all_of(digits, is_hex_digit)) {
    return std::nullopt;
  }
  Digest hash{};
  std::ranges::copy(from_hex(digits), hash.begin());
  return hash;
}

}  // namespace runbook
