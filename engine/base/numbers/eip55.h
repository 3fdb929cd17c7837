#pragma once
// The checksum in the spelling of an Ethereum address (EIP-55).

#include <string>
#include <string_view>

namespace runbook {

/// Returns the 40 digits of an address with the checksum in them: the hash of the digits says which
/// letters are capitals. Capitals in `digits` do not count. REQUIRES: 40 hex digits, without 0x.
std::string with_checksum(std::string_view digits);

}  // namespace runbook
