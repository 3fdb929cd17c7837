#pragma once
// Deployments through the deterministic deployment proxy, whose calldata is the salt followed by
// the init code.

#include <string>
#include <string_view>

#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

inline constexpr const char* kCreate2Factory = "0x4e59b44847b379578588920cA78FbF26c0B4956C";

/// Returns the 32 bytes of a salt, padded on the left. Throws Error(option_invalid).
std::string parse_salt(std::string_view text);
/// Returns the checksummed address of the contract that the factory creates for this calldata.
std::string factory_address_for(std::string_view calldata);
/// Returns the checksummed address that a deployment creates, with or without the factory.
std::string created_address(const TransactionIntent& intent);

}  // namespace runbook::eth
