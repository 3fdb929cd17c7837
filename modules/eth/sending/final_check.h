#pragma once
// The last check of a run's transactions, before the run ends ok.

#include "modules/eth/sending/anchors.h"

namespace runbook::eth {

/// The result of the check. All members are empty if every transaction is on the chain.
struct FinalCheck {
  std::optional<GoneCall> gone;  ///< it can never come back
  std::string waiting;           ///< names the transactions that were sent again and still wait
  std::string warning;           ///< why the check was not possible
};

/// Checks that the transactions in the option `calls` are on the chain, and sends those again that
/// a reorganisation removed. With `wait`, waits until they have their `confirmations` again.
/// Throws Error(Code::transaction_open) if that takes longer than `timeout`, or if the node fails
/// after a transaction was found missing.
Task<FinalCheck> check_finally(Call& call, ChainIdentity recorded, bool wait);

}  // namespace runbook::eth
