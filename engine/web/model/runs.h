#pragma once
// The server's read-only connection to the store, and the runs that it follows.

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "engine/web/model/live_run.h"
#include "engine/web/model/store_connection.h"

namespace runbook::web {

/// What a list shows of a run beyond its row.
struct RunStatus {
  std::string state;   ///< a phase, or "submitted"
  std::string detail;  ///< where and why it has stopped; may be empty
  bool is_cancelled_by_failure = false;
  Timestamp expires = 0;        ///< when the question in `detail` does; 0: never
  bool needs_decision = false;  ///< it has stopped at a conflict
};

/// Who started a run, and with which inputs it last executed.
struct RunOrigin {
  Sequence head = 0;  ///< of the run when this was read
  std::string profile{}, user{};
  std::string parameters{};      ///< the given ones, shortened
  std::string all_parameters{};  ///< for searches
};

class Runs {
 public:
  explicit Runs(const Site& site) : site_(site), connection_(site.project) {}

  /// Throws Error(store_unreachable) during an outage.
  void require_database();
  /// Calls `use` with exclusive access, as StoreConnection::use() does. The functions below, and
  /// their results, may only be used in there. Rejects the request if the store stays busy for 10
  /// seconds.
  void locked(const std::function<void()>& use);

  /// Returns an empty store until the project has one.
  Store& store() { return connection_.store(); }
  /// Returns a run that may be a moment old, so that many pages cost no more than one.
  LiveRun& recent(const std::string& id);
  /// Returns the run as it is now.
  LiveRun& updated(const std::string& id);
  /// Returns the view of updated().
  const RunView& current(const std::string& id);
  RunStatus status(const RunRow& row);
  RunOrigin origin(const RunRow& row);

 private:
  struct Followed {
    std::unique_ptr<LiveRun> run;
    std::chrono::steady_clock::time_point updated{};
  };

  const Site& site_;
  std::timed_mutex mutex_;
  StoreConnection connection_;
  std::map<std::string, Followed> followed_;
  std::map<std::string, RunStatus> statuses_;  ///< by ID, head and liveness
  std::map<std::string, RunOrigin> origins_;   ///< by ID
};

/// Returns shown_phase(), but "waiting" for a live session with an open question.
std::string displayed_state(const RunState& state, bool driven);

}  // namespace runbook::web
