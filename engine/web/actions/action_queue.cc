#include "engine/web/actions/action_queue.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <future>
#include <mutex>
#include <string>
#include <utility>

namespace runbook::web {

namespace {

constexpr std::ptrdiff_t kPendingActions = 16;  // docs/web-ui.md states this limit
constexpr std::size_t kRememberedActions = 256;

}  // namespace

void ActionQueue::start(const std::string& key, std::function<Response()> work) {
  const std::lock_guard lock(mutex_);
  if (std::ranges::count(entries_, key, &Entry::key) > 0) {
    return;
  }
  const auto is_pending = [](const Entry& entry) {
    return entry.response.wait_for(std::chrono::seconds(0)) != std::future_status::ready;
  };
  if (std::ranges::count_if(entries_, is_pending) >= kPendingActions) {
    reject(503, "too many actions are in progress", "nothing was changed; try again later");
  }
  if (entries_.size() >= kRememberedActions) {
    entries_.erase(std::ranges::find_if_not(entries_, is_pending));
  }
  // The work holds the form's secrets, so it must not live as long as its response.
  entries_.push_back({key, std::async(std::launch::async, [once = std::move(work)]() mutable {
                        return std::exchange(once, nullptr)();
                      })});
}

Response ActionQueue::wait(const std::string& key) {
  std::unique_lock lock(mutex_);
  const auto found = std::ranges::find(entries_, key, &Entry::key);
  if (found == entries_.end()) {
    reject(404, "the outcome of the action is unknown, because the server has restarted",
           "check the run before you try again");
  }
  const std::shared_future<Response> response = found->response;
  lock.unlock();
  if (response.wait_for(std::chrono::seconds(3)) != std::future_status::ready) {
    return {.status = 202, .body = R"({"pending":true})"};
  }
  return response.get();
}

}  // namespace runbook::web
