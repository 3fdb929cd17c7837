#pragma once
// Carries out `runbook stop`, or a hang-up, in the session that executes the run.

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
  /// Does the same for SIGHUP, but the session ends as it does after any other signal.
  void hang_up();
  bool is_requested() const { return ending_.has_value(); }
  /// Ends the session. Does nothing without a request or a hang-up.
  void stop(StopLevel level);

 private:
  /// Returns whether the session waits for running steps.
  bool begin(RunReport ending, bool is_immediate, const std::string& cause);
  Task<void> before_attempt(std::string step, Kind kind, CancelPtr cancel);

  OperatorDialog& dialog_;
  std::optional<RunReport> ending_;
  decltype(Session::before_attempt) next_hook_;  ///< of --step
};

}  // namespace runbook
