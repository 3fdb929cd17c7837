#include "tests/fakes/teranode/program/node.h"

#include <stdexcept>
#include <thread>

namespace teranode {

Node::Node()
    : queue(settings),
      address_(settings.get("blockchain_grpcAddress", "localhost:8087")),
      blockchain_(address_) {
  std::thread(&Node::follow, this).detach();
}

Json Node::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

bool Node::wait_until(const std::function<bool(const Json&)>& is_wanted,
                      std::chrono::seconds patience) const {
  std::unique_lock lock(mutex_);
  return condition_.wait_for(lock, patience,
                             [&] { return !status_.is_null() && is_wanted(status_); });
}

Json Node::block(const Json& hash_or_height) {
  return ask_blockchain(
      {{"call", "block"}, {hash_or_height.is_string() ? "hash" : "height", hash_or_height}});
}

void Node::follow() {
  Asker asker(address_);
  for (int change = 0;;) {
    Json status;
    try {
      status = asker.ask({{"call", "status"}, {"after", change}});
      change = status["change"];
    } catch (const std::runtime_error&) {
      change = 0;
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    const std::lock_guard lock(mutex_);
    status_ = status;
    condition_.notify_all();
  }
}

}  // namespace teranode
