#pragma once
// Steps that wait: for a condition, or for a time.

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "engine/step/session.h"

namespace runbook {

struct WaitSpec {
  std::chrono::milliseconds every{5'000};
  std::optional<std::chrono::milliseconds> timeout =
      std::chrono::minutes(10);                        ///< empty only with `suspend`
  std::function<Task<std::string>(Scope& scope)> why;  ///< says what is missing; need not be set
  std::string text{};                                  ///< a fixed message, in place of `why`
  bool suspend = false;              ///< without a terminal, checks once in each session
  Json shown = Json::value_t::null;  ///< with `suspend`: values for the operator
};
/// Looks once. Returns a value, or nullopt for "not yet".
using Look = std::function<Task<std::optional<Json>>(Scope& scope)>;

/// Looks until there is a value, and returns it as it is recorded. An error that may pass means
/// "not yet", an unknown host or a bad certificate for a minute only; any other is thrown, and so
/// is a refused login. Throws Error(wait_timed_out) with what was seen last, and as run_step()
/// does.
Task<RawJson> wait_until(Session& session, Scope& outer, StepSpec spec, WaitSpec wait, Look look);

/// Waits for what is left of the time since the step first began, over all sessions. Returns JSON's
/// null. Throws as run_step() does.
Task<RawJson> sleep_step(Session& session, Scope& outer, StepSpec spec,
                         std::chrono::milliseconds duration);

/// Waits within a step, indefinitely without a duration; returns early if a person ends the step.
/// Throws Cancelled.
Task<void> pause_step(Session& session, std::string path,
                      std::optional<std::chrono::milliseconds> duration, CancelPtr cancel);

/// Like pause_step(), and then waits for the step's unstoppable_processes().
Task<void> pause_before_retry(Session& session, std::string path, std::chrono::milliseconds delay,
                              CancelPtr cancel);

}  // namespace runbook
