#pragma once
// Executes each submitted form at most once, on a thread of its own, and keeps the response. A
// command can take longer than a proxy waits, so the page asks for the response by the form's key.

#include <deque>
#include <functional>
#include <future>
#include <mutex>
#include <string>

#include "engine/web/http/message.h"

namespace runbook::web {

class ActionQueue {
 public:
  /// Starts `work`, unless the key is known. Rejects the request if too many actions are pending.
  void start(const std::string& key, std::function<Response()> work);
  /// Returns the response, or 202 if there is none after a few seconds. Rethrows the work's error.
  Response wait(const std::string& key);

 private:
  struct Entry {
    std::string key;
    std::shared_future<Response> response;
  };
  std::mutex mutex_;
  std::deque<Entry> entries_;  ///< the oldest first
};

}  // namespace runbook::web
