#pragma once
// The records of hardhat-deploy 2, which its library rocketh writes. They are converted to the
// fields of version 1 when they are read.

#include <chrono>

#include "modules/hardhat/chain.h"
#include "modules/hardhat/deployments.h"

namespace runbook::hardhat {

constexpr const char* kRockethPendingFile = ".pending_transactions.json";

/// Returns a deployment with `transactionHash`, and a receipt whose block is a number. A record of
/// version 1 is returned unchanged.
Json from_rocketh_deployment(Json record);
/// Converts the content of kRockethPendingFile to the form of DeploymentsFolder::pending(). Throws
/// Error(Code::json_invalid).
Json from_rocketh_pending(const Json& list);

/// Waits until the pending transactions are mined, and removes those that have reverted. rocketh
/// saves the others itself, but would wait forever for a dropped one. Throws
/// Error(Code::transaction_open) after `patience`.
Task<void> await_rocketh_pending(Call& call, Chain& chain, const DeploymentsFolder& folder,
                                 std::chrono::milliseconds patience);

}  // namespace runbook::hardhat
