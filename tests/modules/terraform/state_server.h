#pragma once
// What the tests with a real terraform need: its program, and a server for its state.

#include <atomic>
#include <chrono>
#include <map>
#include <mutex>
#include <string>
#include <thread>

#include "engine/base/json.h"
#include "tests/support/http_server.h"
#include "tests/support/program.h"
#include "tests/support/real_cache.h"

namespace runbook::test {

/// With the programs that tests/real/setup.sh has installed before the machine's, and its provider.
inline Environment terraform_environment() {
  return {{"PATH", path_with_real_programs()},
          {"CHECKPOINT_DISABLE", "1"},
          {"TF_CLI_CONFIG_FILE", (real_cache() / "providers/config").string()}};
}

/// Keeps the state and its lock, as terraform's "http" backend wants it.
class StateServer {
 public:
  /// The first state takes so long to be stored.
  explicit StateServer(std::chrono::seconds storing = {}) : storing_(storing) {}
  /// The part of a configuration that names it.
  std::string backend() const {
    const std::string url = server_.url("/state");
    return "terraform {\n  backend \"http\" {\n    address = \"" + url +
           "\"\n    lock_address = \"" + url + "\"\n    unlock_address = \"" + url +
           "\"\n    retry_max = 0\n  }\n}\n";
  }
  std::string lock() const {
    const std::lock_guard guard(mutex_);
    return lock_;
  }
  void lock(const std::string& holder) {
    const std::lock_guard guard(mutex_);
    lock_ = holder;
  }
  /// Whether it stores what it is sent.
  std::atomic<bool> stores = true;
  std::string state() const {
    const std::lock_guard guard(mutex_);
    return state_;
  }
  /// By id, whatever a stored state has named; true: as cut off while it was made.
  std::map<std::string, bool> known() const {
    const std::lock_guard guard(mutex_);
    return known_;
  }
  bool is_locked() const { return !lock().empty(); }

 private:
  Reply answer(const SeenRequest& request) {
    if (request.method == "POST") {
      std::this_thread::sleep_for(storing_.exchange({}));
    }
    if (request.method == "POST" && !stores) {
      return reply(500, "");
    }
    const std::lock_guard guard(mutex_);
    if (request.method == "GET") {
      return state_.empty() ? reply(404, "") : reply(200, state_);
    }
    if (request.method == "POST") {
      state_ = request.body;
      note_instances();
    } else if (request.method == "LOCK") {
      if (!lock_.empty()) {
        return reply(423, lock_);
      }
      lock_ = request.body;
    } else if (request.method == "UNLOCK") {
      lock_.clear();
    }
    return reply(200, "");
  }

  void note_instances() {
    const Json state = Json::parse(state_);
    for (const Json& resource : state.at("resources")) {
      for (const Json& instance : resource.at("instances")) {
        known_[instance.at("attributes").at("id")] = instance.value("status", "") == "tainted";
      }
    }
  }

  std::atomic<std::chrono::seconds> storing_;
  mutable std::mutex mutex_;
  std::map<std::string, bool> known_;
  std::string state_, lock_;
  HttpServer server_{[this](const SeenRequest& request) { return answer(request); }};
};

}  // namespace runbook::test
