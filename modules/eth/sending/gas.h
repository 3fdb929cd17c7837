#pragma once
// How much gas a transaction may use.

#include "modules/eth/chain/known_chain.h"
#include "modules/eth/sending/request.h"
#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

/// Returns the option `gas`, or gas_of() the node's estimate. Throws transaction_reverted, or
/// transaction_refused if there is no estimate or it would starve an inner call, effect none.
/// REQUIRES: all arguments outlive it.
Task<std::uint64_t> gas_for(Call& call, ChainClient& client, const TransactionIntent& intent,
                            const TransactionRequest& request);

}  // namespace runbook::eth
