#include "engine/operator/session_stopper.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "engine/base/path.h"

namespace runbook {
namespace {

bool has_working_step(const RunState& state) {
  return std::ranges::any_of(state.steps, [&state](const StepState& step) {
    return step.session == state.sessions && !only_waits(step.kind) &&
           (step.state == State::running || step.state == State::waiting);
  });
}

/// Returns whether an attempt may start during a stop: a handler, or a running step's retry,
/// `sleep` or `wait_until`.
bool starts_during_stop(const RunState& state, std::string_view path, Kind kind) {
  const StepState* known = state.find_step(path);
  if (is_under(path, "finally") || is_under(path, "on_fail") ||
      (known != nullptr && known->attempts > 0 && known->session == state.sessions)) {
    return true;
  }
  return (kind == Kind::sleep || kind == Kind::wait) && has_working_step(state);
}

const char* time_of_stop(bool waits) {
  return waits ? "after the running steps" : "now";
}

}  // namespace

bool SessionStopper::begin(RunReport ending, bool is_immediate, const std::string& cause) {
  Session& session = dialog_.parts.session;
  if (!ending_) {
    next_hook_ = std::move(session.before_attempt);
    session.before_attempt = [this](const std::string& step, Kind kind, CancelPtr cancel) {
      return before_attempt(step, kind, std::move(cancel));
    };
  }
  ending_ = std::move(ending);
  const bool waits = !is_immediate && has_working_step(session.state());
  dialog_.reporter.notice(fmt::format("stopping {}, {}", time_of_stop(waits), cause));
  if (!waits) {
    stop(is_immediate ? StopLevel::terminate : StopLevel::interrupt);
  }
  return waits;
}

// The exit code is 130, because a cluster would restart the job after 143.
std::string SessionStopper::accept(const StopRequest& request) {
  const Error cause = request.error();
  const bool waits =
      begin({.phase = RunPhase::interrupted, .exit = code_info(cause.code).exit, .error = cause},
            request.is_immediate, "as requested by " + request.actor);
  const char* advice = " Ctrl-C does not withdraw this request. To interrupt the steps, add --now.";
  return fmt::format("Stopping run {} {}.{}", dialog_.parts.run_id, time_of_stop(waits),
                     waits && !request.is_from_web ? advice : "");
}

void SessionStopper::hang_up() {
  constexpr int kExitAfterSignal = 143;
  if (!ending_) {
    begin({.phase = RunPhase::interrupted, .exit = kExitAfterSignal, .error = std::nullopt}, false,
          "because of a hang-up (SIGHUP)");
  }
}

void SessionStopper::stop(StopLevel level) {
  if (ending_) {
    dialog_.stop(*ending_, level);
  }
}

Task<void> SessionStopper::before_attempt(std::string step, Kind kind, CancelPtr cancel) {
  Session& session = dialog_.parts.session;
  if (starts_during_stop(session.state(), step, kind)) {
    if (next_hook_) {
      co_await next_hook_(step, kind, cancel);
    }
    co_return;
  }
  WaitingSteps::Pause pause(*session.waiting, step);  // the enclosing steps must not time out
  Latch never(session.loop);
  try {
    co_await never.wait(cancel);
  } catch (const Cancelled&) {
    pause.end();
    throw;
  }
}

}  // namespace runbook
