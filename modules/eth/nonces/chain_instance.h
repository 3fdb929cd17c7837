#pragma once
// Tells apart chains that have the same chain ID and genesis block, such as the forks or
// development chains of two colleagues.

#include <chrono>
#include <string>

#include "engine/module/module.h"
#include "modules/eth/chain/client.h"

namespace runbook::eth {

inline constexpr const char* kNewChain = "new";

/// Returns "node ID" for a node that reports an instance ID, as anvil and Hardhat do; otherwise
/// "block HASH" with the hash of block 1, "new" if the chain has no such block yet, or an empty
/// string if the node does not have it.
Task<std::string> chain_instance(Call& call, ChainClient& client);

/// Returns whether the results of chain_instance() at two times prove that the chains differ.
bool are_different_chains(const std::string& earlier, const std::string& present);

/// Takes the lease on an account, as Call::lease() does. In a shared store, each node that reports
/// an instance ID has leases of its own.
Task<void> lease_account(Call& call, ChainClient& client, std::string resource,
                         std::chrono::milliseconds timeout);

}  // namespace runbook::eth
