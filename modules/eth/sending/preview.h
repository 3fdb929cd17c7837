#pragma once
// Previews of transactions. Without --fork a transaction is estimated on the real node. With --fork
// it is executed on the fork, which impersonates the sender. Nothing is signed.

#include <memory>

#include "modules/eth/chain/known_chain.h"
#include "modules/eth/sending/request.h"

namespace runbook::eth {

struct OpenLatch {
  void operator()(Latch* latch) const { latch->open(); }
};
/// While it exists, no other call executes a transaction on a fork.
using ForkTurn = std::unique_ptr<Latch, OpenLatch>;

/// Waits for the call's turn. Returns null at once without --fork. Throws Cancelled.
Task<ForkTurn> take_fork_turn(Call& call);
/// Returns the balance of an address (20 bytes), including the plan's earlier payments to it.
Task<Bigint> planned_balance(Call& call, KnownChain chain, std::string address);
/// Returns the preview of a transaction, with the result of run_transaction() or the predictable
/// part of it. Throws as prepare_transaction() and run_transaction(). REQUIRES: it has the turn.
Task<Preview> preview_transaction(Call& call, KnownChain chain, TransactionRequest request);
/// Takes the turn, checks that a called contract exists, and does the same.
Task<Preview> preview_in_turn(Call& call, TransactionRequest request);

/// The preview of a primitive whose options `request_of` reads.
template <TransactionRequest (*request_of)(Call&)>
Task<Preview> preview_request(Call& call) {
  return preview_in_turn(call, request_of(call));
}

}  // namespace runbook::eth
