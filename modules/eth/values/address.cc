#include "modules/eth/values/address.h"

#include <fmt/format.h>

#include "engine/base/error.h"
#include "engine/base/numbers/eip55.h"
#include "engine/base/numbers/keccak.h"
#include "engine/base/text/shown_text.h"
#include "modules/eth/values/rlp.h"

namespace runbook::eth {

namespace {

constexpr std::size_t kDigits = 2 * kAddressBytes;

/// An address is the end of a hash.
std::string last_bytes(const Digest& digest) {
  return {digest.end() - kAddressBytes, digest.end()};
}

}  // namespace

std::string checksum_address(std::string_view bytes) {
  RB_CHECK(bytes.size() == kAddressBytes);
  return "0x" + with_checksum(to_hex(bytes));
}

std::string parse_address(std::string_view text) {
  const std::string_view digits = text.substr(text.starts_with("0x") ? 2 : 0);
  if (digits.size() == text.size() || digits.size() != kDigits ||
      digits.find_first_not_of("0123456789abcdefABCDEF") != std::string_view::npos) {
    refuse(Code::address_invalid,
           fmt::format("\"{}\" is not an address: expected 0x and {} hex digits",
                       one_line(text, 2 * kDigits), kDigits));
  }
  std::string bytes = from_hex(digits);
  const bool mixed = digits.find_first_of("abcdef") != std::string_view::npos &&
                     digits.find_first_of("ABCDEF") != std::string_view::npos;
  if (mixed && checksum_address(bytes).substr(2) != digits) {
    refuse(Code::address_invalid,
           fmt::format("{} has an invalid EIP-55 checksum and may be mistyped", text));
  }
  return bytes;
}

std::string address_option(const Json& options, std::string_view name) {
  const auto found = options.find(std::string(name));
  if (found == options.end() || found->is_null()) {
    return {};
  }
  if (!found->is_string()) {
    refuse(Code::address_invalid,
           fmt::format("{} must be an address, not {}", name, found->dump()));
  }
  try {
    return parse_address(found->get_ref<const std::string&>());
  } catch (Error& error) {
    error.message = fmt::format("{}: {}", name, error.message);
    throw;
  }
}

std::string create_address(std::string_view from, std::uint64_t nonce) {
  const Bigint number = Bigint::parse(std::to_string(nonce));
  return last_bytes(keccak256(rlp_list(rlp_string(from) + rlp_integer(number))));
}

std::string create2_address(std::string_view from, std::string_view salt,
                            const Digest& init_code_hash) {
  std::string hashed = "\xff";
  hashed.append(from).append(salt).append(init_code_hash.begin(), init_code_hash.end());
  return last_bytes(keccak256(hashed));
}

}  // namespace runbook::eth
