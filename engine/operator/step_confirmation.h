#pragma once
// What is asked before each step and each call with a side effect (--step).

#include <set>
#include <string>

#include "engine/operator/operator_dialog.h"

namespace runbook {

/// Destroyed after the loop, which may hold coroutines that refer to it.
class StepConfirmation {
 public:
  /// With --step, holds each step of the recipe back until the operator has confirmed it.
  /// REQUIRES: with --step, reporter.observer.can_ask().
  StepConfirmation(OperatorDialog& dialog, const RunOptions& options);
  StepConfirmation(const StepConfirmation&) = delete;
  StepConfirmation& operator=(const StepConfirmation&) = delete;

  /// Returns false without --step, and after the operator has confirmed all remaining steps.
  bool is_asking() const { return is_asking_; }

 private:
  Task<void> before_attempt(std::string step, Kind kind, CancelPtr cancel);
  Task<void> before_call(std::string step, std::string description, CancelPtr cancel);
  Task<void> confirm(Prompt shown, bool is_call, CancelPtr cancel);
  Task<void> ask(Prompt shown, bool is_call, CancelPtr cancel);
  bool take(const std::string& key, const std::string& step);
  Task<void> quit();
  bool is_wanted(const std::string& step, bool is_call) const;

  OperatorDialog& dialog_;
  const RunState& state_;
  bool is_asking_;  ///< --step, and nobody has said "all"
  bool asks_before_calls_ = true;
  bool is_quitting_ = false;
  std::set<std::string> confirmed_;
  std::set<std::string> unasked_;  ///< steps whose remaining calls were confirmed together
};

}  // namespace runbook
