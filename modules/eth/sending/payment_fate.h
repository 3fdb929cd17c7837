#pragma once
// Determines what became of an abandoned payment, without sending anything.

#include "modules/eth/chain/known_chain.h"
#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

/// An abandoned payment of this run, or of one that it replaces.
struct EarlierPayment {
  std::string run;
  Sequence call = 0;
  TransactionIntent intent;
  bool has_ended = false;                     ///< its call is recorded as not done
  std::vector<TransactionIntent> repeated{};  ///< finished payments of its step
};

enum class PaymentFate {
  pending,  ///< it can still be mined
  mined,
  unknown,  ///< its nonce is used, possibly by it
  settled   ///< it can never take effect, or counts as the payment of a finished call
};

/// Throws as account_of(), and Error if the node does not answer.
Task<PaymentFate> fate_of(Call& call, KnownChain chain, EarlierPayment payment);

}  // namespace runbook::eth
