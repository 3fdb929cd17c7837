#include "engine/step/steps.h"

#include <fmt/core.h>

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "engine/base/duration.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/open_call.h"
#include "engine/step/dry_run.h"
#include "engine/step/examination.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/replay_only.h"
#include "engine/step/retry_rules.h"
#include "engine/step/step_events.h"
#include "engine/step/waits.h"

namespace runbook {
namespace {

// --- the attempts of a step ---------------------------------------------------------------------

Error step_timeout(const std::string& path, std::chrono::milliseconds limit) {
  return Error(Code::step_timed_out,
               fmt::format("{} did not finish within {}", path, format_duration(limit)))
      .with_transient()
      .with_effect(EffectDone::none);
}

bool is_question(Kind kind) {
  return kind == Kind::gate || kind == Kind::ask || kind == Kind::manual;
}

std::string_view why_cut(CancelReason reason, bool has_open_call) {
  if (has_open_call) {
    return "interrupted before its outcome was known";
  }
  if (reason == CancelReason::stop) {
    return "stopped before it had finished";
  }
  return reason == CancelReason::timeout ? "cancelled because the enclosing step timed out"
                                         : "cancelled because a parallel step failed";
}

/// How an attempt ended: with a result that is recorded, or with an error that may be tried again.
struct AttemptEnd {
  std::optional<RawJson> value;
  std::optional<Error> error;
  bool cut_short = false;  ///< calls that it had begun have to be examined
};

/// The attempts of one request. Lives in the frame of run_attempts().
struct AttemptRunner {
  Session& session;
  const Scope& outer;
  const std::string& path;
  const StepSpec& spec;
  const Body& body;
  Retries retries{.options = spec.options};
  std::uint32_t number = 0;  ///< of the latest attempt

  Task<AttemptEnd> run_once();
  AttemptEnd end_by(std::exception_ptr thrown, bool timed_out) const;
  void end_in_dry_run(AttemptEnd& ended) const;
  void end_cut_off(CancelReason reason) const;
  bool is_tried_again(const Error& error, bool nothing_done) const;
  Task<void> pause(const Error& error) const;
};

// Runs the body once. Throws where this session is not to end the step: it is being stopped, or
// what is around the step was cancelled.
Task<AttemptEnd> AttemptRunner::run_once() {
  Attempt attempt;
  attempt.path = path;
  attempt.number = number;
  attempt.retries = &retries;
  Scope scope{.path = path,
              .attempt = &attempt,
              .cancel = outer.cancel->child(),
              .mode = Mode::act,
              .situation = outer.situation};
  std::optional<WaitingSteps::Timeout> deadline;
  if (spec.options.timeout) {
    deadline.emplace(session.waiting, session.loop, path, *spec.options.timeout, scope.cancel);
  }
  Json result;
  std::exception_ptr thrown;
  try {
    result = co_await body(scope);
    if (outer.cancel->requested() || (deadline && deadline->passed())) {
      throw Cancelled(scope.cancel->reason());
    }
  } catch (const std::exception&) {
    thrown = std::current_exception();
  }
  AttemptEnd ended;
  if (is_ended_by_hand(session.state(), path)) {
    ended.value = recorded_end(session, *session.state().find_step(path), spec);
  } else if (thrown) {
    ended = end_by(thrown, deadline && deadline->passed());
  } else {
    for (const Sequence call : dropped_calls(session.state(), path, attempt.claimed)) {
      session.journal.append(
          event::ValueRecorded{
              .function = std::string(kDroppedCall), .key = std::to_string(call), .value = true},
          path, number);
    }
    ended.value = record_result(session, path, number, std::move(result));
  }
  if (session.dry_run != nullptr) {
    end_in_dry_run(ended);
  }
  co_return ended;
}

// A step whose error may be due to the dry run is abandoned, and gets an unknown result.
void AttemptRunner::end_in_dry_run(AttemptEnd& ended) const {
  DryRun& dry_run = *session.dry_run;
  ended.cut_short = false;  // no probe runs
  if (ended.error && dry_run.is_caused_by_plan(*ended.error)) {
    ended.value = record_result(session, path, number, dry_run.abandon(path, *ended.error));
    ended.error.reset();
  }
  dry_run.end_step(path, ended.error.has_value());
}

AttemptEnd AttemptRunner::end_by(std::exception_ptr thrown, bool timed_out) const {
  AttemptEnd ended;
  try {
    std::rethrow_exception(std::move(thrown));
  } catch (const Error& error) {
    ended.error = error;
  } catch (const Skipped& skipped) {
    ended.value = RawJson("null");
    session.journal.append(
        event::StepSkipped{.reason = skipped.reason, .actor = {}, .value = *ended.value}, path,
        number);
    return ended;
  } catch (const CutShort& cut) {
    ended.error = cut.error;
    ended.cut_short = true;
  } catch (const Cancelled& cancelled) {
    if (!timed_out || outer.cancel->requested()) {
      end_cut_off(cancelled.reason);
      throw;
    }
    ended.error = step_timeout(path, *spec.options.timeout);
    ended.cut_short = !session.state().open_calls_of(path).empty();
  } catch (const SessionStop& stop) {
    if (session.state().find_step(path)->state == State::running) {
      record_error(session, path, number, State::interrupted, stop.error);
    }
    throw;
  }
  if (ended.error->path.empty()) {
    ended.error->path = path;
  }
  ended.error->set_position(spec.site);
  return ended;
}

// Interrupted, as after a crash, if a once call is in flight or the session is being stopped; else
// cancelled. A question stays open when the session stops: whoever answers it needs no session.
void AttemptRunner::end_cut_off(CancelReason reason) const {
  const StepState& step = *session.state().find_step(path);
  if (reason == CancelReason::stop && step.state == State::waiting && is_question(step.kind)) {
    return;
  }
  const bool has_open_call = !session.state().open_calls_of(path).empty();
  const bool interrupted = reason == CancelReason::stop || has_open_call;
  record_error(session, path, number, interrupted ? State::interrupted : State::cancelled,
               Error(Code::cancelled, std::string(why_cut(reason, has_open_call))));
}

// `nothing_done`: the attempt was cut off, and what it had begun did not happen or may happen
// again.
bool AttemptRunner::is_tried_again(const Error& error, bool nothing_done) const {
  const RetryPolicy& policy = spec.options.retry;
  return retries.failed < policy.attempts &&
         (policy.covers(error) || (nothing_done && policy.on.empty() && may_pass(error)));
}

Task<void> AttemptRunner::pause(const Error& error) const {
  const std::chrono::milliseconds delay = spec.options.retry.delay(retries.failed);
  Json recorded = recordable(session.vault, error.to_json());
  session.journal.append(
      event::StepRetrying{.error = std::move(recorded), .delay_ms = delay.count()}, path, number);
  try {
    co_await pause_step(session, path, delay, outer.cancel);
  } catch (const Cancelled& cancelled) {
    end_cut_off(cancelled.reason);
    throw;
  }
}

/// Runs the body again and again, until an attempt ends the step for good or only the next session
/// can go on with it. Returns the result as it is recorded, and throws as run_step() does.
Task<RawJson> run_attempts(Session& session, const Scope& outer, const std::string& path,
                           const StepSpec& spec, const Body& body) {
  AttemptRunner runner{session, outer, path, spec, body};
  for (;;) {
    if (session.before_attempt) {
      const WaitingSteps::PersonWait waiting(session.waiting);
      co_await session.before_attempt(path, spec.kind, outer.cancel);
      if (is_ended_by_hand(session.state(), path)) {
        break;
      }
    }
    runner.number = record_begin(session, path, spec);
    const StepState& step = *session.state().find_step(path);
    session.view.requested.insert(&step, path);
    outer.attempt->names.compact(step);
    AttemptEnd ended = co_await runner.run_once();
    if (ended.value) {
      co_return std::move(*ended.value);
    }
    Error error = std::move(*ended.error);
    bool nothing_done = false;
    if (ended.cut_short) {
      record_error(session, path, runner.number, State::interrupted, error);
      if (outer.cancel->requested()) {
        throw Cancelled(outer.cancel->reason());  // the next session examines it
      }
      ExaminationResult examined = co_await examine_step(session, outer, path, spec);
      if (examined.result) {
        co_return std::move(*examined.result);
      }
      if (examined.has_done) {
        continue;  // what was cut off did happen: the body goes on from there
      }
      if (examined.has_not_done) {
        error.effect = EffectDone::none;
      }
      nothing_done = examined.has_not_done || spec.options.idempotent;
    }
    ++runner.retries.failed;
    if (!runner.is_tried_again(error, nothing_done)) {
      if (!runner.retries.why.empty() && error.message == runner.retries.refused) {
        error.message += fmt::format(" (not retried: {})", runner.retries.why);
      }
      record_error(session, path, runner.number, State::failed, error);
      throw error;
    }
    co_await runner.pause(error);
    if (is_ended_by_hand(session.state(), path)) {
      break;
    }
  }
  co_return recorded_end(session, *session.state().find_step(path), spec);
}

// --- what a recipe requests ---------------------------------------------------------------------

constexpr std::chrono::milliseconds kLongestTurn{5};

/// Returns the path of what is requested. Throws where no step may begin, and for a name that is
/// taken or belongs to the session itself (finally, on_fail, undo).
std::string take_name(const RunState& state, const Scope& outer, const std::string& segment) {
  if (outer.mode == Mode::look) {
    refuse(Code::not_read_only,
           fmt::format("step \"{}\" cannot run in a read-only context", segment));
  }
  if (outer.cancel->requested()) {
    throw Cancelled(outer.cancel->reason());
  }
  if (outer.path.empty() && is_ending(segment)) {
    refuse(Code::step_name_invalid, fmt::format("\"{}\" is a reserved name", segment));
  }
  std::string path = join_path(outer.path, segment);
  if (!outer.attempt->names.insert(state.find_step(path), path)) {
    refuse(Code::step_name_taken, fmt::format("the name \"{}\" is used twice", path));
  }
  return path;
}

/// Lets the loop see signals, timers and commits: steps that never wait would keep it from them.
Task<void> give_loop_a_turn(Session& session) {
  co_await boost::asio::post(session.loop.context(), boost::asio::use_awaitable);
  session.last_turn = session.loop.clock().steady();
  if (session.is_stopping()) {
    throw Cancelled(CancelReason::stop);
  }
}

/// Ends a dry run at a step that a real resume would have to examine: a probe may have side
/// effects.
[[noreturn]] void stop_dry_run_at(const RunState& state, const std::string& path) {
  const auto open = state.open_calls_of(path);
  stop_at(path, Error(Code::unknown_in_plan,
                      fmt::format("a resume first checks whether {} took effect",
                                  open.empty() ? "this step" : open_call_text(*open.front()))));
}

}  // namespace

Task<RawJson> run_step(Session& session, Scope& outer, StepSpec spec, Body body) {
  std::string path = take_name(session.state(), outer, spec.segment);
  if (session.dry_run != nullptr) {
    spec.options.retry.attempts = 1;
  }
  if (session.settings.replay_only) {
    co_return co_await replay_without_running(session, outer, std::move(path), std::move(spec),
                                              std::move(body));
  }
  bool had_turn = false;  // one is enough: those behind this step would overtake it
  for (;;) {
    Action action = next_action(session.state(), session.view, spec.request(path));
    if (const auto* replay = std::get_if<Replay>(&action)) {
      co_return recorded_end(session, *replay->step, spec);
    }
    if (const auto* renamed = std::get_if<Adopt>(&action)) {
      record_rename(session, path, std::string(renamed->from->path));
      continue;
    }
    if (std::holds_alternative<Withhold>(action)) {
      withhold(session, path, spec.kind);
    }
    // Each wait is followed by another look at the record: a person may have ended the step.
    if (!session.first_action.is_past()) {
      if (session.replayed.next.empty()) {
        session.replayed.next = path;
      }
      co_await session.prepare_to_act();
      continue;
    }
    if (!had_turn && session.loop.clock().steady() - session.last_turn >= kLongestTurn) {
      had_turn = true;
      co_await give_loop_a_turn(session);
      continue;
    }
    if (auto* refused = std::get_if<Refuse>(&action)) {
      stop_at(path, std::move(refused->error));
    }
    if (const auto* execute = std::get_if<Execute>(&action)) {
      if (execute->body_changed) {
        session.view.changed.insert(path);
      }
      break;
    }
    if (session.dry_run != nullptr) {
      stop_dry_run_at(session.state(), path);
    }
    ExaminationResult examined = co_await examine_step(session, outer, path, spec);
    if (examined.result) {
      co_return std::move(*examined.result);
    }
  }
  if (const StepState* known = session.state().find_step(path)) {
    session.view.requested.insert(known, path);
  }
  co_return co_await run_attempts(session, outer, path, spec, body);
}

std::optional<RawJson> replay_step(Session& session, Scope& outer, const StepSpec& spec) {
  const std::string path = join_path(outer.path, spec.segment);
  const StepState* step = session.state().find_step(path);
  if (step == nullptr || step->state != State::ok || outer.mode == Mode::look ||
      session.settings.collect_undos || outer.cancel->requested() ||
      !outer.attempt->names.insert(step, path)) {
    return std::nullopt;
  }
  return recorded_end(session, *step, spec);
}

Scope open_group(Session& session, Scope& outer, const std::string& segment,
                 const std::string& renamed_from) {
  Scope scope = outer;
  scope.path = take_name(session.state(), outer, segment);
  if (!renamed_from.empty() && !session.settings.replay_only) {
    std::optional<std::string> old;
    try {
      old = old_prefix(session.state(), session.view,
                       {.path = scope.path, .renamed_from = renamed_from});
    } catch (const Error& error) {
      stop_at(scope.path, error);
    }
    if (old) {
      record_rename(session, scope.path, *old);
    }
  }
  session.view.scopes.insert(scope.path);
  return scope;
}

}  // namespace runbook
