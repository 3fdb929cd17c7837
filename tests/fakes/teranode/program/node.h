#pragma once
// What one process of a node has: its settings, the queue, and what the blockchain service says.

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>

#include "tests/fakes/teranode/program/queue.h"

namespace teranode {

class Node {
 public:
  /// Follows the blockchain service from now on, also through its restarts.
  Node();

  /// What the blockchain service said last: change, state, height, hash, network. Null while it
  /// does not answer.
  Json status() const;
  /// Waits until `is_wanted` is true of the status, for so long at most. False if it never was.
  bool wait_until(const std::function<bool(const Json& status)>& is_wanted,
                  std::chrono::seconds patience = std::chrono::hours(1000)) const;
  Json ask_blockchain(const Json& question) { return blockchain_.ask(question); }
  /// The block with this hash or at this height; null if there is none.
  Json block(const Json& hash_or_height);

  const Settings settings;
  Queue queue;

 private:
  void follow();

  const std::string address_;
  Asker blockchain_;
  mutable std::mutex mutex_;
  mutable std::condition_variable condition_;
  Json status_;
};

}  // namespace teranode
