#include "engine/step/waits.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/duration.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/value_outline.h"
#include "engine/io/process/unstoppable.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/step/dry_run.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/retry_rules.h"
#include "engine/step/steps.h"

namespace runbook {
namespace {

constexpr std::chrono::minutes kLongestDoubt{1};

bool ends_a_wait(const Error& error) {
  return !may_pass(error) || is_refused_login(error);
}

/// Tells the errors that end a wait from those that mean "not yet".
class WaitEnds {
 public:
  bool at(const Error& error, std::chrono::steady_clock::time_point now) {
    if (!is_doubtful_address(error)) {
      doubtful_since_.reset();
      return ends_a_wait(error);
    }
    doubtful_since_ = doubtful_since_.value_or(now);
    return now - *doubtful_since_ >= kLongestDoubt;
  }

 private:
  std::optional<std::chrono::steady_clock::time_point> doubtful_since_;
};

[[noreturn]] void abandon_wait(const WaitSpec& wait, const std::string& seen) {
  abandon_step(fmt::format("{}{} for a condition that is not true yet{}{}",
                           wait.suspend ? "suspends the run, and waits" : "waits",
                           wait.timeout ? " up to " + format_duration(*wait.timeout) : "",
                           seen.empty() ? "" : ": ", seen));
}

std::string wait_timeout_text(const Scope& step, const WaitSpec& wait, const std::string& seen,
                              bool has_check_failed) {
  return fmt::format("{} {} within {}{}{}", step.path,
                     has_check_failed ? "could not be confirmed" : "did not happen",
                     format_duration(*wait.timeout), seen.empty() ? "" : "; last seen: ", seen);
}

Task<Json> look_until(Session& session, const Scope& step, const WaitSpec& wait, const Look& look) {
  if (suspension_of(session.state(), *session.state().find_step(step.path))) {  // before an edit
    session.journal.append(records::kSuspension.event({}), step.path, step.attempt->number);
  }
  Scope scope = step.looking();
  WaitEnds ends;
  const auto deadline = session.loop.clock().steady() + *wait.timeout;
  const Timestamp gives_up = session.loop.clock().now() + wait.timeout->count();
  std::optional<std::string> shown;
  for (;;) {
    std::string seen = wait.text;
    std::optional<Json> found;
    try {
      found = co_await look(scope);
    } catch (const Error& error) {
      if (ends.at(error, session.loop.clock().steady())) {
        throw;
      }
      seen = fmt::format("{} {}", code_text(error.code), error.message);
    }
    if (found) {
      co_return std::move(*found);
    }
    if (seen.empty() && wait.why) {
      seen = co_await wait.why(scope);
    }
    if (session.dry_run != nullptr) {
      abandon_wait(wait, seen);
    }
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(deadline - session.loop.clock().steady());
    if (left.count() <= 0) {
      refuse(Code::wait_timed_out, wait_timeout_text(step, wait, seen, false));
    }
    if (seen != shown) {
      shown = seen;
      session.journal.append(
          event::StepWaiting{.why = session.vault.conceal(std::string_view(seen)),
                             .until = gives_up},
          step.path, step.attempt->number);
    }
    co_await pause_step(session, step.path, std::min(wait.every, left), step.cancel);
    if (is_ended_by_hand(session.state(), step.path)) {
      co_return nullptr;  // the attempt ends as was recorded
    }
  }
}

/// Returns the condition's value, or else sets `seen`. An unknown host never ends a suspended wait,
/// which may be waiting for a DNS change.
Task<std::optional<Json>> check_condition(Scope& scope, const WaitSpec& wait, const Look& look,
                                          std::string& seen, bool& has_failed) {
  seen = wait.text.empty() ? "the condition is not true yet" : wait.text;
  std::optional<Json> found;
  try {
    found = co_await look(scope);
    if (!found && wait.why) {
      seen = co_await wait.why(scope);
    }
  } catch (const Error& error) {
    if (!is_doubtful_address(error) && ends_a_wait(error)) {
      throw;
    }
    has_failed = true;
    seen += fmt::format("{}{} {}", kFailedCheck, code_text(error.code), error.message);
  }
  co_return found;
}

/// Records the wait unless it is unchanged. Returns its deadline, or 0 if it has none.
Timestamp record_suspension(Session& session, const Scope& scope, const WaitSpec& wait) {
  const StepState& step = *session.state().find_step(scope.path);
  const std::optional<records::Suspension> known = suspension_of(session.state(), step);
  records::Suspension record =
      known.value_or(records::Suspension{.since = step.started_time, .opened = step.started});
  record.shown = session.journal.protect(recordable(session.vault, wait.shown));
  if (!known || known->shown != record.shown) {
    session.journal.append(records::kSuspension.event(record), scope.path, scope.attempt->number);
  }
  return wait.timeout ? record.since + wait.timeout->count() : 0;
}

Task<void> announce_polling(Session& session, const Scope& step, const WaitSpec& wait) {
  co_await session.journal.durable();  // the earlier steps are printed first
  session.notice(
      fmt::format("{}: checking every {}. You can press Ctrl-C and resume the run later.",
                  step.path, format_duration(wait.every)));
  for (const std::string& line :
       value_outline(session.journal.protect(recordable(session.vault, wait.shown)))) {
    session.notice("  " + line);
  }
}

/// Returns when the next check is due or an operator has ended the step. Without a terminal no
/// check is due: the runner stops the session once nothing else can proceed.
Task<void> wait_for_next_check(Session& session, const Scope& step, const WaitSpec& wait,
                               Timestamp deadline) {
  const WaitingSteps::PersonWait idle(session.waiting);
  std::optional<std::chrono::milliseconds> pause;
  if (session.settings.has_terminal) {
    const std::chrono::milliseconds left(
        std::max<Timestamp>(deadline - session.loop.clock().now(), 0));
    pause = deadline == 0 ? wait.every : std::min(wait.every, left);
  }
  if (!is_ended_by_hand(session.state(), step.path)) {
    co_await pause_step(session, step.path, pause, step.cancel);
  }
}

Task<Json> check_or_suspend(Session& session, const Scope& step, const WaitSpec& wait,
                            const Look& look) {
  Scope scope = step.looking();
  bool must_announce = session.settings.has_terminal;
  std::optional<std::string> shown;
  while (!is_ended_by_hand(session.state(), step.path)) {
    std::string seen;
    bool has_check_failed = false;
    std::optional<Json> found = co_await check_condition(scope, wait, look, seen, has_check_failed);
    if (found || is_ended_by_hand(session.state(), step.path)) {
      co_return found.value_or(Json());
    }
    if (session.dry_run != nullptr) {
      abandon_wait(wait, seen);
    }
    const Timestamp deadline = record_suspension(session, step, wait);
    if (deadline != 0 && session.loop.clock().now() >= deadline) {
      const CommandLine rerun{"resume", session.journal.run(), {{"--rerun", step.path}}};
      throw answered_error(Code::wait_timed_out,
                           wait_timeout_text(step, wait, seen, has_check_failed),
                           {{"a resume checks once more. To restart the timeout", {rerun}}})
          .with_effect(EffectDone::none);
    }
    if (std::exchange(shown, seen) != seen) {
      session.journal.append(
          event::StepWaiting{.why = session.vault.conceal(std::string_view(seen)),
                             .until = deadline},
          step.path, step.attempt->number);
    }
    if (std::exchange(must_announce, false)) {
      co_await announce_polling(session, step, wait);
    }
    co_await wait_for_next_check(session, step, wait, deadline);
  }
  co_return nullptr;  // the attempt ends as was recorded
}

// The clock may have been set back since the step began, or the recipe may say less now.
Task<Json> sleep_for_rest(Session& session, const Scope& scope,
                          std::chrono::milliseconds duration) {
  const Timestamp now = session.loop.clock().now();
  const Timestamp recorded = session.state().find_step(scope.path)->waiting_until;
  const Timestamp left =
      recorded == 0 ? duration.count() : std::clamp<Timestamp>(recorded - now, 0, duration.count());
  if (left > 0) {
    session.journal.append(event::StepWaiting{.why = "time", .until = now + left}, scope.path,
                           scope.attempt->number);
    co_await pause_step(session, scope.path, std::chrono::milliseconds(left), scope.cancel);
  }
  co_return nullptr;
}

}  // namespace

Task<RawJson> wait_until(Session& session, Scope& outer, StepSpec spec, WaitSpec wait, Look look) {
  spec.kind = Kind::wait;
  if (wait.suspend && is_under(outer.path, "on_fail")) {
    refuse(Code::wrong_place,
           "a wait in on_fail cannot suspend, because a resume does not continue on_fail");
  }
  Body body = [&session, wait = std::move(wait), look = std::move(look)](Scope& scope) {
    return wait.suspend ? check_or_suspend(session, scope, wait, look)
                        : look_until(session, scope, wait, look);
  };
  return run_step(session, outer, std::move(spec), std::move(body));
}

Task<RawJson> sleep_step(Session& session, Scope& outer, StepSpec spec,
                         std::chrono::milliseconds duration) {
  spec.kind = Kind::sleep;
  if (session.dry_run != nullptr) {
    const std::string path = join_path(outer.path, spec.segment);
    const StepState* known = session.state().find_step(path);
    if (known == nullptr || !has_result(known->state)) {
      session.dry_run->add_sleep(outer.attempt->path, path, duration);
    }
    duration = {};
  }
  Body body = [&session, duration](Scope& scope) {
    return sleep_for_rest(session, scope, duration);
  };
  return run_step(session, outer, std::move(spec), std::move(body));
}

Task<void> pause_step(Session& session, std::string path,
                      std::optional<std::chrono::milliseconds> duration, CancelPtr cancel) {
  const CancelPtr node = cancel->child();
  const WaitingSteps::Wait wait(session.waiting, path, node);
  try {
    if (duration) {
      co_await session.loop.sleep(*duration, node);
    } else {
      Latch never(session.loop);
      co_await never.wait(node);
    }
  } catch (const Cancelled&) {
    if (cancel->requested()) {
      throw;
    }
  }
}

Task<void> pause_before_retry(Session& session, std::string path, std::chrono::milliseconds delay,
                              CancelPtr cancel) {
  co_await pause_step(session, path, delay, cancel);
  for (bool is_first = true; !is_ended_by_hand(session.state(), path); is_first = false) {
    const std::string running = unstoppable_processes(path);
    if (running.empty()) {
      break;
    }
    if (is_first) {
      session.show(
          Notice::note("running_command", fmt::format("{}: waiting, because {}", path, running)));
    }
    co_await pause_step(session, path, std::chrono::milliseconds(200), cancel);
  }
}

}  // namespace runbook
