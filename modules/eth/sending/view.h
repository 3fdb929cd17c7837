#pragma once
// Reads what the fate of a transaction depends on: the newest block, the sender's count, receipts.

#include "modules/eth/nonces/sender_queue.h"
#include "modules/eth/transactions/settlement.h"

namespace runbook::eth {

/// The view of the chain that the call of one transaction has.
class ChainView {
 public:
  ChainView(Call& call, ChainClient& client, std::shared_ptr<SenderQueue> queue)
      : call_(call), client_(client), queue_(std::move(queue)) {}

  /// Returns what the node says now about all alternatives of the transaction; only the count of
  /// the sender, if many transactions are in flight and others come first. Throws Error if the node
  /// does not answer. REQUIRES: `intent` outlives the task.
  Task<ChainObservation> look(const TransactionIntent& intent);

  Head head;  ///< the newest block that was seen
  /// A block at which the next look() asks whether the nonce was used up, and one where it was.
  std::optional<std::uint64_t> prove_at, consumed_at;
  std::optional<std::uint64_t> check_at;  ///< the block whose hash the next look() asks for

 private:
  /// Returns the newest block and the sender's count, which are the first two answers, and keeps
  /// the block as `head`. What is an error is left out. Throws as ChainClient::take_head().
  ChainObservation read_moment(const std::vector<JsonRpcAnswer>& answers);

  Call& call_;
  ChainClient& client_;
  const std::shared_ptr<SenderQueue> queue_;
};

}  // namespace runbook::eth
