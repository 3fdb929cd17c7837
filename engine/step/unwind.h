#pragma once
// Exceptions that are no errors of the recipe. They drop the coroutine of the body, so no pcall of
// the recipe can catch them.

#include <exception>
#include <string>
#include <utility>

#include "engine/base/error.h"
#include "engine/journal/events/event.h"

namespace runbook {

/// Ends the session in this phase: unknown if nobody can tell an outcome, interrupted if a person
/// has to choose or the journal fails, waiting if an answer does not fit, else failed. The exit
/// code is that of `error`.
struct SessionStop : std::exception {
  RunPhase phase;
  Error error;
  SessionStop(RunPhase end, Error why) : phase(end), error(std::move(why)) {}
  const char* what() const noexcept override { return error.what(); }
};

/// Ends an attempt in which a once call has an unknown outcome; the calls are examined next. It
/// never leaves the step.
struct CutShort : std::exception {
  Error error;
  bool is_inherited = false;  ///< the call came from another step, so this attempt has not failed
  explicit CutShort(Error why) : error(std::move(why)) {}
  const char* what() const noexcept override { return error.what(); }
};

/// Ends the innermost step as skipped: skip(reason). It never leaves the step.
struct Skipped : std::exception {
  std::string reason;
  explicit Skipped(std::string why) : reason(std::move(why)) {}
  const char* what() const noexcept override { return "skipped"; }
};

/// Keeps an item from starting, because the recipe went on after its each or parallel had failed.
/// It never leaves the fan-out.
struct Withheld : std::exception {
  const char* what() const noexcept override { return "withheld"; }
};

/// Leaves the recipe where its record ends, in a session that executes nothing.
struct RecordEnds : std::exception {
  const char* what() const noexcept override { return "the record ends"; }
};

}  // namespace runbook
