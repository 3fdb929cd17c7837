#pragma once
// Lets a read that would wait for a change end at once in a dry run.

#include <string>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/json.h"

namespace runbook {

/// Ends the call. The plan lists `what` as a wait, and the step continues with an unknown result.
[[noreturn]] inline void skip_wait(std::string what) {
  Error error(Code::unknown_in_plan, std::move(what));
  error.detail["is_wait"] = true;
  throw error.with_effect(EffectDone::none);
}

/// Returns whether skip_wait() threw the error.
inline bool is_skipped_wait(const Error& error) {
  return error.code == Code::unknown_in_plan && error.detail.contains("is_wait");
}

}  // namespace runbook
