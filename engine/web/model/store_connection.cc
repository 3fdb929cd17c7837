#include "engine/web/model/store_connection.h"

#include <utility>

#include "engine/store/memory_store.h"
#include "engine/store/shared_store.h"

namespace runbook::web {

namespace {

using std::chrono::steady_clock;

/// Pages poll at least every 2 seconds, and must show an outage within 5.
constexpr std::chrono::milliseconds kStoreResponseTime{2'000};
/// The requests that have queued behind a failed one get its error, instead of waiting in turn.
constexpr std::chrono::milliseconds kOutageMemory{500};
/// A failure within this time may only mean that the database has closed an idle connection.
constexpr std::chrono::milliseconds kImmediateFailure{500};

/// The first run creates the project, which a store that was opened earlier does not see.
bool has_any_run(Store& store) {
  return !store.select_runs({.limit = 1}).empty();
}

}  // namespace

StoreConnection::StoreConnection(Project project) : project_(std::move(project)) {
  if (project_.shared) {
    auto settings = std::make_shared<SharedStoreSettings>(*project_.shared);
    settings->fail_after = kStoreResponseTime;
    project_.shared = std::move(settings);
    store_ = open_store(project_, OpenMode::read_only);
    must_reopen_ = !has_any_run(*store_);
  }
}

// A password command, a name lookup or a list of hosts can take longer than a request may wait.
void StoreConnection::reopen() {
  if (store_ && has_any_run(*store_)) {
    must_reopen_ = false;
    return;
  }
  if (!opening_.valid()) {
    opening_since_ = steady_clock::now();
    opening_ = std::async(project_.shared ? std::launch::async : std::launch::deferred, [this] {
      return has_store(project_) ? open_store(project_, OpenMode::read_only) : make_memory_store();
    });
  }
  if (opening_.wait_until(opening_since_ + kStoreResponseTime) == std::future_status::timeout) {
    if (store_) {
      return;  // it is empty, but has just responded
    }
    throw Error(Code::store_unreachable,
                "still waiting for a connection to " + project_.shared->url);
  }
  store_ = opening_.get();
  must_reopen_ = !has_any_run(*store_);
}

void StoreConnection::use(const std::function<void()>& read) {
  const Time start = steady_clock::now();
  if (outage_ && start < outage_seen_ + kOutageMemory) {
    throw Error(*outage_);
  }
  for (bool may_repeat = store_ != nullptr;; may_repeat = false) {
    try {
      if (must_reopen_) {
        reopen();
      }
      read();
      return;
    } catch (const Error& error) {
      if (error.code == Code::store_unreachable || error.code == Code::store_unreadable) {
        store_.reset();
        must_reopen_ = true;
      }
      if (error.code != Code::store_unreachable) {
        throw;
      }
      if (!may_repeat || steady_clock::now() > start + kImmediateFailure) {
        outage_ = error;
        outage_seen_ = steady_clock::now();
        throw;
      }
    }
  }
}

}  // namespace runbook::web
