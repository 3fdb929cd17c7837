#pragma once
// Carries out `runbook stop` in the session that executes the run.

#include <optional>
#include <string>

#include "engine/operator/operator_dialog.h"
#include "engine/operator/stop_request.h"

namespace runbook {

/// Destroyed after the loop, which may hold coroutines that refer to it.
class SessionStopper {
 public:
  explicit SessionStopper(OperatorDialog& dialog) : dialog_(dialog) {}
  SessionStopper(const SessionStopper&) = delete;
  SessionStopper& operator=(const SessionStopper&) = delete;

  /// Stops the session if the request is immediate or no step is working. Otherwise holds back new
  /// steps, which then count as waiting for people. Returns the reply for the sender.
  std::string accept(const StopRequest& request);
  bool is_requested() const { return cause_.has_value(); }
  /// Ends the session with exit code 130; after 143, a cluster would restart the job. Does nothing
  /// without a request.
  void stop(StopLevel level);

 private:
  Task<void> before_attempt(std::string step, Kind kind, CancelPtr cancel);

  OperatorDialog& dialog_;
  std::optional<Error> cause_;
  decltype(Session::before_attempt) next_hook_;  ///< of --step
};

}  // namespace runbook
