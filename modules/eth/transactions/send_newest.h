#pragma once
// Sends a transaction to a node.

#include "engine/io/rpc/node_answer.h"
#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

/// The result of sending a transaction.
struct SendResult {
  SendAnswer answer = SendAnswer::accepted;
  std::string hash;     ///< new if the node has signed
  std::string message;  ///< what the node says if it does not accept
  /// The node refused the newest alternative, which `hash` and `message` are about. `answer` is
  /// about an earlier one, which it has.
  bool is_earlier = false;
  bool is_invalid = false;  ///< as proves_invalid() says

  bool is_in_pool() const { return answer == SendAnswer::accepted || answer == SendAnswer::known; }
};

/// Sends the newest alternative; there must be one. If the node refuses it, for example because the
/// sender cannot afford its fee, sends the newest one that it does not refuse. May be called again:
/// a nonce is used up only once. Returns what the node answers; if it does not, SendAnswer::later
/// if it surely has not got the transaction, else SendAnswer::open. Throws Error, not transient, if
/// no node can be asked.
Task<SendResult> send_newest(ChainClient& client, TransactionIntent intent, CancelPtr cancel);

}  // namespace runbook::eth
