#pragma once
// Sends requests to one node. Those of one turn of the loop go out as one batch, equal ones once.
// They are repeated until the node has answered or patience is at its end.

#include <unordered_map>

#include "engine/io/rpc/jsonrpc.h"
#include "modules/eth/chain/piece_size.h"

namespace runbook::eth {

/// The requests to one node. A shared_ptr owns it; loop and client outlive it. Loop thread only.
class NodeRequests : public std::enable_shared_from_this<NodeRequests> {
 public:
  /// The order in which batches reach the node.
  enum class Order {
    free,
    kept  ///< a batch waits until the one before it is answered, but at most a second
  };
  NodeRequests(Loop& loop, HttpClient& http, JsonRpcEndpoint endpoint,
               std::chrono::milliseconds patience, Order order = Order::free);

  /// Returns what the node answers, which may be an error. For a read it is one that asking again
  /// does not mend (node_answer.h), or the last one when patience is at its end; for a method that
  /// acts, any. Throws Error if the last attempt got no answer, and Cancelled. A method that acts
  /// is sent again only if it surely has not reached the node.
  Task<JsonRpcAnswer> ask(std::string method, Json params, CancelPtr cancel);
  /// Does the same for several calls, and returns the answers in their order. Throws if one of them
  /// got none.
  Task<std::vector<JsonRpcAnswer>> ask_all(std::vector<JsonRpcCall> calls, CancelPtr cancel);
  const JsonRpcEndpoint& endpoint() const { return endpoint_; }

 private:
  struct Waiting;
  using Batch = std::vector<std::shared_ptr<Waiting>>;
  struct Attempt {
    Batch left;            ///< to be asked again
    bool at_once = false;  ///< in smaller batches, without a pause
    std::chrono::seconds retry_after{0};
  };

  /// Puts a call into the next batch, or joins an equal one that is in it.
  std::shared_ptr<Waiting> enqueue(JsonRpcCall call);
  /// Sends what was queued in this turn of the loop.
  Task<void> send_queued();
  /// Takes from the batch as many calls as the node takes at a time, and returns them.
  Batch take_piece(Batch& batch) const;
  /// Sends a batch until all is answered or nobody waits for it.
  Task<void> send_batch(Batch batch);
  /// Calls end_batch() after a second, if the batch is not answered by then (Order::kept).
  Task<void> end_batch_when_late(std::shared_ptr<bool> is_over);
  /// Counts a batch as over, so that the next one is sent.
  void end_batch();
  /// Asks until each call is answered. When patience is at its end, ends the others by give_up()
  /// with what the node said last.
  Task<void> repeat(Batch batch, CancelPtr cancel);
  /// Ends the calls of a batch with the last failure or answer.
  static void give_up(const Batch& batch, std::optional<Error> failure, JsonRpcAnswer answer);
  /// Sends a piece once. Returns which of its calls have to be asked again.
  Task<Attempt> try_piece(Batch piece, CancelPtr cancel);
  /// Returns the same for a piece that got no answer.
  Attempt after_failure(const Batch& piece, const Error& failure);
  /// Returns the answers to a piece. Throws Error if there is none.
  Task<std::vector<JsonRpcAnswer>> post(const Batch& piece, CancelPtr cancel);

  Loop& loop_;
  JsonRpcClient rpc_;
  const JsonRpcEndpoint endpoint_;
  const std::chrono::milliseconds patience_;
  Batch queue_;
  std::unordered_map<std::string, std::shared_ptr<Waiting>> queued_;  ///< by method and parameters
  const std::size_t most_batches_;  ///< under way at a time; meanwhile the next one collects
  bool sending_ = false;            ///< send_queued() is about to run
  bool has_answered_ = false;       ///< in this session: then the node will be back
  std::size_t in_flight_ = 0;       ///< batches under way
  PieceSize piece_size_;            ///< calls in a batch
};

}  // namespace runbook::eth
