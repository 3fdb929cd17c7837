#pragma once
// Ethereum addresses: their checksum (EIP-55), and those that contracts will have.

#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"

namespace runbook::eth {

constexpr std::size_t kAddressBytes = 20;

/// Returns 0x and 40 hex digits whose mixed case is the checksum. REQUIRES: 20 bytes.
std::string checksum_address(std::string_view bytes);
/// Returns the 20 bytes of an address in text, which is 0x and 40 hex digits. Throws
/// Error(Code::address_invalid) for other text, and for mixed case that is not the checksum.
std::string parse_address(std::string_view text);
/// Returns the 20 bytes of an option, or an empty string if it is absent. Throws
/// Error(Code::address_invalid), which names the option.
std::string address_option(const Json& options, std::string_view name);

/// Returns the 20 bytes of the address of the contract that `from`, 20 bytes too, creates with this
/// nonce.
std::string create_address(std::string_view from, std::uint64_t nonce);
/// Returns the 20 bytes of the address that CREATE2 gives (EIP-1014). `from` is the contract that
/// executes CREATE2, in 20 bytes; `salt` has 32; the hash is a Keccak-256.
std::string create2_address(std::string_view from, std::string_view salt,
                            const Digest& init_code_hash);

}  // namespace runbook::eth
