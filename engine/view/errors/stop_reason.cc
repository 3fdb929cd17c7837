#include "engine/view/errors/stop_reason.h"

#include <fmt/format.h>

#include <string_view>

#include "engine/advice/after_failure.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/tick_key.h"
#include "engine/journal/cancel_reasons.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/store/driver_text.h"
#include "engine/view/answered_question.h"
#include "engine/view/job_status.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

std::string busy_steps(const RunState& state, Timestamp now) {
  std::string text;
  int shown = 0;
  for (auto step = state.steps.rbegin(); step != state.steps.rend() && shown < 5; ++step) {
    if (step->state != State::running && step->state != State::waiting) {
      continue;
    }
    ++shown;
    if (const std::string answered = answered_text(state, *step); !answered.empty()) {
      text += fmt::format("{}{}: {}", text.empty() ? "" : "; ", shown_step(state, step->path),
                          answered);
      continue;
    }
    const auto suspension = suspension_of(state, *step);
    text += fmt::format("{}{} since {}", text.empty() ? "" : "; ", shown_step(state, step->path),
                        ago(suspension ? suspension->since : step->started_time, now));
    if (!step->waiting_for.empty()) {
      text += ", waiting: " + one_line(step->waiting_for.text());
    }
  }
  return text.empty() ? "between steps, or waiting at a prompt" : text;
}

/// Returns the message of a recorded error, or an empty string.
std::string message_of(const Json& error) {
  return error.is_object() ? one_line(Error::from_json(error).message, 400) : "";
}

std::string why_not_checked(const RunState& state) {
  const std::string why =
      state.error.contains("detail") ? string_field(state.error.at("detail"), "not_checked") : "";
  return why.empty() ? "" : "; the last resume could not check: " + one_line(why);
}

std::string why_interrupted(const RunState& state) {
  if (state.session_open) {
    return fmt::format(
        "the process that was executing the run (pid {} on {}) stopped unexpectedly: it was killed "
        "or "
        "suspended, it could not write to the store, or the machine shut down",
        state.session.pid, state.session.host);
  }
  const std::string message = message_of(state.error);
  if (message.empty() && state.exit == 0) {
    constexpr std::string_view kUntil = "--until=";
    for (const std::string& argument : recorded_option_arguments(state)) {
      if (argument.starts_with(kUntil)) {
        return fmt::format("the run stopped after {} (--until)",
                           one_line(shown_step(state, argument.substr(kUntil.size()))));
      }
    }
  }
  return message.empty() ? fmt::format("the run was stopped (exit {})", state.exit) : message;
}

std::string failure_text(const RunState& state, const StepState* step, const Json& error) {
  const std::string_view code = string_field(error, "code");
  return fmt::format("{}{}{}{}", step == nullptr ? "" : shown_step(state, step->path) + ": ", code,
                     code.empty() ? "" : " ", message_of(error));
}

/// The last session may only have cancelled the run, so the step's own error is preferred.
std::string why_cancelled_by_failure(const RunState& state) {
  std::string reason = one_line(state.cancel->reason);
  const StepState* step = failed_step(state);
  const bool has_own_error =
      step != nullptr && step->state == State::failed && !step->value.empty();
  const Json error = has_own_error ? step->value.parse() : state.error;
  if (is_failure_reason(state.cancel->reason) && error.is_object()) {
    reason += ": " + failure_text(state, step, error);
  }
  return reason;
}

}  // namespace

std::string why_not_moving(const RunState& state, RunPhase phase, int driver, Timestamp now,
                           const std::string& host) {
  if (std::string why = why_without_job(state, now); driver == 0 && !why.empty()) {
    return why;
  }
  switch (phase) {
    case RunPhase::running:
      return fmt::format("{} is executing the run: {}", driver_text({driver, "", host}),
                         busy_steps(state, now));
    case RunPhase::interrupted:
      return why_interrupted(state);
    case RunPhase::waiting:
      return busy_steps(state, now) + why_not_checked(state);
    case RunPhase::failed:
    case RunPhase::unknown:
      return failure_text(state, failed_step(state), state.error);
    case RunPhase::cancelled:
      return state.cancel ? fmt::format("cancelled by {}{}{}", state.cancel->actor,
                                        state.cancel->reason.empty() ? "" : ": ",
                                        one_line(state.cancel->reason, 400))
                          : "";
    case RunPhase::ok:
    case RunPhase::undone:
      return {};
  }
  return {};
}

// A run that cancels itself keeps the exit code of its failure. One that the next `runbook run`
// cancels exits 0, and is recognised by the reason in its journal.
bool is_cancelled_by_failure(const RunState& state) {
  constexpr int kCancelledWhileRunning = 143;
  if (state.phase != RunPhase::cancelled || !state.cancel) {
    return false;
  }
  return (state.exit > 0 && state.exit != kCancelledWhileRunning) ||
         is_automatic_reason(state.cancel->reason);
}

std::string indirect_failure(const RunState& state) {
  if (is_cancelled_by_failure(state)) {
    return why_cancelled_by_failure(state);
  }
  const bool is_unstarted_tick = awaits_first_session(state) && !state.finished &&
                                 !tick_scope(value_text(state.created.once_for)).empty();
  return is_unstarted_tick ? one_line(string_field(state.submission->error, "message")) : "";
}

}  // namespace runbook
