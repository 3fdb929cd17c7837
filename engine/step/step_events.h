#pragma once
// What is recorded of a step: the beginning and the end of each attempt, and what ends the session
// at a step.

#include <string>

#include "engine/step/session.h"

namespace runbook {

/// Records that the next attempt of the step begins. Returns its number.
std::uint32_t record_begin(Session& session, const std::string& path, const StepSpec& spec);

/// Records that the attempt succeeded. Returns what is recorded: secrets are references. If it has
/// more than kLargestResult bytes, records a failure and throws Error(result_too_large). REQUIRES:
/// it is UTF-8.
RawJson record_result(Session& session, const std::string& path, std::uint32_t number, Json result);

/// Records that the attempt ended in this state, with this error.
void record_error(Session& session, const std::string& path, std::uint32_t number, State state,
                  const Error& error);

/// Records that `path` is the step, group or fan-out that was called `from` before: what is
/// recorded of that belongs to it from now on.
void record_rename(Session& session, const std::string& path, const std::string& from);

/// Throws SessionStop at the step, for a person to decide: phase unknown for
/// Error(outcome_unknown), else interrupted.
[[noreturn]] void stop_at(const std::string& path, Error error);

/// Records the step as unknown, unless it is already, and throws SessionStop.
[[noreturn]] void stop_unknown(Session& session, const std::string& path, std::uint32_t number,
                               Error error);

}  // namespace runbook
