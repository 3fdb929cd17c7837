#pragma once
// What is asked before each step and each call with a side effect (--step), and where the session
// stops (--until).

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/operator/operator_dialog.h"

namespace runbook {

/// Destroyed after the loop, which may hold coroutines that refer to it.
class StepConfirmation {
 public:
  /// Holds each step of the recipe back from now on, until it may begin, if one of the two flags is
  /// given. `options` must outlive it. REQUIRES: with --step, reporter.observer.can_ask().
  StepConfirmation(OperatorDialog& dialog, const RunOptions& options);
  StepConfirmation(const StepConfirmation&) = delete;
  StepConfirmation& operator=(const StepConfirmation&) = delete;

  /// Returns whether a step was held back because --until has ended. What runs beside it may still
  /// end.
  bool is_until_reached() const { return is_until_reached_; }
  /// Returns false without --step, and after the operator has confirmed all remaining steps.
  bool is_asking() const { return is_asking_; }
  /// Returns Error(step_not_found) if the run never reached the step of --until; else nullopt.
  std::optional<Error> missed_until() const;

 private:
  Task<void> before_attempt(std::string step, Kind kind, CancelPtr cancel);
  Task<void> before_call(std::string step, std::string description, CancelPtr cancel);
  Task<void> confirm(Prompt shown, bool is_call, CancelPtr cancel);
  Task<void> ask(Prompt shown, bool is_call, CancelPtr cancel);
  bool take(const std::string& key, const std::string& step);
  Task<void> quit();
  bool is_wanted(const std::string& step, bool is_call) const;
  bool is_past_until(const std::string& step) const;
  bool has_arrived() const;
  bool has_passed_outer_step() const;
  bool has_until_ended() const;

  OperatorDialog& dialog_;
  const RunState& state_;
  const std::string& until_;
  std::vector<std::string> reruns_;  ///< a copy, because the session clears the option
  bool is_asking_;                   ///< --step, and nobody has said "all"
  bool asks_before_calls_ = true;
  bool is_until_reached_ = false;
  bool is_quitting_ = false;
  std::set<std::string> reached_;  ///< of --until and the paths above it, in this session
  std::set<std::string> confirmed_;
  std::set<std::string> unasked_;  ///< steps whose remaining calls were confirmed together
};

}  // namespace runbook
