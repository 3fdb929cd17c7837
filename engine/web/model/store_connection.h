#pragma once
// The server's read-only connection to the store. It reports an outage within a few seconds, and
// reconnects in the background. For one thread at a time.

#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <optional>

#include "engine/base/error.h"
#include "engine/recipe/project.h"

namespace runbook::web {

class StoreConnection {
 public:
  /// Connects if the store is shared. Throws as open_store() does.
  explicit StoreConnection(Project project);

  /// Calls `read` with the store open, and once more if the connection turns out to be closed.
  /// Throws Error(store_unreachable) during an outage.
  void use(const std::function<void()>& read);
  /// Returns an empty store until the project has one. REQUIRES: called by `read`.
  Store& store() { return *store_; }

 private:
  using Time = std::chrono::steady_clock::time_point;
  void reopen();

  Project project_;
  std::unique_ptr<Store> store_;
  bool must_reopen_ = true;
  std::future<std::unique_ptr<Store>> opening_;
  Time opening_since_;
  std::optional<Error> outage_;
  Time outage_seen_;
};

}  // namespace runbook::web
