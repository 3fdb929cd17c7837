#pragma once
// The reasons that the engine records when it cancels a run. They are stored values by which later
// commands tell why a run has ended, so they must not be reworded.

#include <string_view>

namespace runbook {

inline constexpr const char* kReplacedByNewRun = "it is replaced by a new run";
inline constexpr const char* kCancelledOnFailure = "it failed (--cancel-on-failure)";
inline constexpr const char* kBlockedByFile =
    "a file that it used has changed (--cancel-on-failure)";
inline constexpr const char* kFailedAgain = "it failed again";
inline constexpr const char* kWasInterrupted = "it was interrupted";
/// The recipe's error message follows.
inline constexpr const char* kEndedByRecipe = "its recipe ended it: ";

/// Returns whether the run was cancelled because a step failed.
inline bool is_failure_reason(std::string_view reason) {
  return reason == kCancelledOnFailure || reason == kFailedAgain;
}

/// Returns whether the run was cancelled because of how it went, and not at somebody's request.
inline bool is_automatic_reason(std::string_view reason) {
  constexpr std::string_view kWasInterruptedFormerly = "it was cut off";
  return is_failure_reason(reason) || reason == kWasInterrupted || reason == kBlockedByFile ||
         reason == kWasInterruptedFormerly || reason.starts_with(kEndedByRecipe);
}

}  // namespace runbook
