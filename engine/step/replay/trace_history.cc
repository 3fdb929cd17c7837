#include "engine/step/replay/trace_history.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <system_error>

#include "engine/step/replay/rules/targets.h"

namespace runbook {
namespace {

using replay::CallClass;
using replay::CallStatus;
using replay::TracedCall;

/// Returns the first call after the change, in its attempt, that failed or that a new attempt
/// keeps.
const TracedCall* next_failure_or_kept_work(const replay::Trace& trace, const TracedCall& change) {
  const auto next = std::ranges::find_if(trace.calls, [&change](const TracedCall& call) {
    return &call > &change && call.attempt == change.attempt &&
           (call.end.status == CallStatus::failed || call.type == CallClass::once ||
            !call.is_own());
  });
  return next == trace.calls.end() ? nullptr : &*next;
}

bool precedes_effect(const replay::Trace& trace, const TracedCall& earlier) {
  return std::ranges::any_of(trace.calls, [&earlier](const TracedCall& call) {
    return &call > &earlier && call.attempt == earlier.attempt && call.is_effect();
  });
}

}  // namespace

bool has_led_to_fail(const replay::Trace& trace, const TracedCall& read) {
  return read.end.status == CallStatus::failed && trace.attempts[read.attempt].called_fail &&
         std::ranges::none_of(trace.calls, [&read](const TracedCall& call) {
           return &call > &read && call.attempt == read.attempt && call.type == CallClass::read;
         });
}

bool follows_failure(const replay::Trace& trace, const TracedCall& later) {
  return std::any_of(trace.calls.data(), &later, [&later](const TracedCall& call) {
    return call.end.status == CallStatus::failed && call.attempt == later.attempt;
  });
}

bool overwrites_export(const replay::Trace& trace, const TracedCall& finished,
                       const Json& arguments) {
  const std::string path = string_field(arguments, "stdout_file");
  std::error_code absent;
  if (!std::filesystem::is_regular_file(path, absent)) {
    return false;
  }
  const std::string exported = replay::file_target(path);
  return std::ranges::any_of(trace.calls, [&](const TracedCall& later) {
    const bool changes_state_key = !later.target.empty() && !replay::is_file_target(later.target);
    if (changes_state_key || later.source == exported || later.reverts_nothing) {
      return false;
    }
    return &later > &finished && later.key != finished.key && later.is_effect() &&
           later.end.status != CallStatus::failed;
  });
}

const TracedCall* ending_failure_after(const replay::Trace& trace, const TracedCall& change) {
  const TracedCall* next = next_failure_or_kept_work(trace, change);
  if (next == nullptr || next->end.status != CallStatus::failed) {
    return nullptr;
  }
  const replay::AttemptOutcome& outcome = trace.attempts[change.attempt];
  const bool is_rethrown = std::ranges::count(outcome.rethrown, next->key) > 0;
  return outcome.called_fail || is_rethrown ? next : nullptr;
}

bool precedes_only_reaction(const replay::Trace& trace, const TracedCall& change) {
  bool has_reaction = false;
  for (const TracedCall& made : trace.calls) {
    const bool is_change = made.is_own() && made.is_effect() && made.key == change.key;
    const TracedCall* next = is_change ? next_failure_or_kept_work(trace, made) : nullptr;
    if (next == nullptr) {
      continue;
    }
    if (next->end.status != CallStatus::failed) {
      return false;
    }
    has_reaction |= ending_failure_after(trace, made) != nullptr && precedes_effect(trace, *next);
  }
  return has_reaction;
}

std::vector<const TracedCall*> failures_before_interruption(const replay::Trace& trace) {
  std::vector<const TracedCall*> failures;
  for (const TracedCall& call : trace.calls) {
    if (call.is_own() && call.type != CallClass::failed_step && !call.reverts_nothing &&
        call.end.status == CallStatus::failed && !trace.attempts[call.attempt].has_ended) {
      failures.push_back(&call);
    }
  }
  std::ranges::reverse(failures);
  return failures;
}

bool has_failed_after_reuse(const replay::Trace& trace, const TracedCall* latest) {
  if (latest == nullptr || !latest->is_skipped || !trace.attempts[latest->attempt].called_fail) {
    return false;
  }
  return std::ranges::none_of(trace.calls, [latest](const TracedCall& call) {
    const bool only_writes = call.type == CallClass::idempotent && !call.target.empty() &&
                             call.end.status == CallStatus::ok;
    return &call > latest && call.attempt == latest->attempt && !call.is_skipped && !only_writes;
  });
}

}  // namespace runbook
