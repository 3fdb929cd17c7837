#pragma once
// A call replaces the abandoned payments of its step, and those that --fresh has
// assigned to its run. It may sign only with their nonce, or after that nonce is used.

#include "modules/eth/chain/known_chain.h"
#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

/// The state of the payments that a call replaces.
struct ReplacedPayments {
  /// An equal transaction that was mined, or may have been. It is now the call's own.
  std::optional<TransactionIntent> adopted;
  std::vector<TransactionIntent> pending;  ///< those that can still be mined
};

/// Checks the payments that `wanted` replaces. Stops the session if a different one was mined,
/// unless it went to the same recipient and `wanted` `is_remainder`. Throws as account_of(), and
/// Error if the node does not answer.
Task<ReplacedPayments> take_replaced(Call& call, KnownChain chain, TransactionIntent wanted,
                                     bool is_remainder);

/// Stops the session, because the call has waited in vain for a payment that it replaces.
[[noreturn]] void stop_for_pending(Call& call, const TransactionIntent& pending);

}  // namespace runbook::eth
