#include "modules/eth/deployments/create2.h"

#include <algorithm>

#include "engine/base/error.h"
#include "engine/base/numbers/keccak.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {
namespace {

constexpr std::size_t kCreate2SaltBytes = 32;

}  // namespace

std::string parse_salt(std::string_view text) {
  const std::string_view digits = text.starts_with("0x") ? text.substr(2) : std::string_view();
  if (digits.empty() || digits.size() > 2 * kCreate2SaltBytes ||
      !std::ranges::all_of(digits, is_hex_digit)) {
    refuse(Code::option_invalid, "option \"salt\" must be 0x and 1 to 64 hex digits",
           "to derive a salt from a label: salt = eth.keccak256 'vault-1'");
  }
  return from_hex(std::string(2 * kCreate2SaltBytes - digits.size(), '0').append(digits));
}

std::string factory_address_for(std::string_view calldata) {
  return checksum_address(create2_address(parse_address(kCreate2Factory),
                                          calldata.substr(0, kCreate2SaltBytes),
                                          keccak256(calldata.substr(kCreate2SaltBytes))));
}

std::string created_address(const TransactionIntent& intent) {
  return intent.to.empty() ? checksum_address(create_address(intent.sender, intent.nonce))
                           : factory_address_for(intent.data);
}

}  // namespace runbook::eth
