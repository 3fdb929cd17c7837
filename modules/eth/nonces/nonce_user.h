#pragma once
// Finds the transaction that has used a nonce, with the help of the store.

#include "modules/eth/transactions/account.h"

namespace runbook::eth {

/// Returns and throws as find_nonce_use(), but first asks for the receipts of all transactions that
/// the store has for the nonce. Unlike the search, that works after the node has pruned old state.
Task<Json> find_nonce_user(Call& call, ChainClient& client, TransactionIntent intent,
                           std::uint64_t block);

}  // namespace runbook::eth
