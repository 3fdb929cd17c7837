#include "engine/step/attempts.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "engine/base/duration.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/moved_calls.h"
#include "engine/journal/records/change_options.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/step/dry_run.h"
#include "engine/step/examination.h"
#include "engine/step/moves/work_accounting.h"
#include "engine/step/once_matching.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/replay/attempt_replay.h"
#include "engine/step/replay/changed_inputs.h"
#include "engine/step/replay/command_consent.h"
#include "engine/step/replay/rollback_watch.h"
#include "engine/step/retry_rules.h"
#include "engine/step/step_events.h"
#include "engine/step/values/value_tracker.h"
#include "engine/step/waits.h"

namespace runbook {
namespace {

/// Records the earlier calls and nested steps that a successful attempt has not reached.
void record_left_out_work(Session& session, const Attempt& attempt) {
  for (const Sequence call : dropped_calls(session.state(), attempt.path, attempt.claimed)) {
    session.journal.append(records::kDroppedCall.event(true, std::to_string(call)), attempt.path,
                           attempt.number);
  }
  WorkAccounting::of(session).note_step_end(attempt.path);
}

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

/// Saves the attempt's trace. Returns the exception that ends the attempt, or null: `thrown`, with
/// advice for a resume if it is an error, or a question about a field that the body has used.
Task<std::exception_ptr> end_replay(Attempt& attempt, std::exception_ptr thrown) {
  std::optional<Error> error;
  try {
    if (attempt.replay) {
      attempt.replay->check_used_fields();
    }
    if (thrown) {
      std::rethrow_exception(thrown);
    }
  } catch (const Error& failure) {
    error = failure;
    explain_next_attempt(attempt, *error);
  } catch (const std::exception&) {
    thrown = std::current_exception();
  }
  if (attempt.replay && attempt.replay->must_end(!thrown)) {
    Error* explained = error ? &*error : nullptr;
    co_await attempt.replay->end(!thrown, explained);
  }
  co_return error ? std::make_exception_ptr(*error) : thrown;
}

void check_for_rollback(Session& session, Attempt& attempt) {
  if (attempt.number > 1 && attempt.replay) {
    RollbackWatch::of(session).resolve_bypassed_failures(attempt);
  }
}

/// How an attempt ended: with a result that is recorded, or with an error that may be tried again.
struct AttemptEnd {
  std::optional<RawJson> value;
  std::optional<Error> error;
  bool cut_short = false;  ///< calls that it had begun have to be examined
  bool has_inherited_call = false;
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
  bool is_retry = false;     ///< see Attempt::is_retry

  void check_inputs() const;
  void begin();
  void interrupt(const Error& error) const;
  Task<AttemptEnd> run_once();
  [[noreturn]] void fail(Error error) const;
  AttemptEnd end_by(const Attempt& attempt, std::exception_ptr thrown, bool timed_out) const;
  RawJson skip(const Attempt& attempt, const std::string& reason) const;
  void end_in_dry_run(AttemptEnd& ended) const;
  void end_cut_off(CancelReason reason) const;
  bool is_tried_again(const Error& error, bool nothing_done) const;
  Task<void> pause(const Error& error) const;
};

void AttemptRunner::check_inputs() const {
  if (session.inputs.is_paused()) {
    check_inputs_after_pause(session, path);
  }
}

void AttemptRunner::begin() {
  check_inputs();
  const StepState* before = session.state().find_step(path);
  is_retry = before != nullptr && before->session == session.state().sessions;
  number = record_begin(session, path, spec);
  const StepState& step = *session.state().find_step(path);
  session.view.requested.insert(&step, path);
  outer.attempt->names.compact(step);
}

void AttemptRunner::interrupt(const Error& error) const {
  record_error(session, path, number, State::interrupted, error);
  if (outer.cancel->requested()) {
    throw Cancelled(outer.cancel->reason());  // the next session examines it
  }
}

void AttemptRunner::fail(Error error) const {
  if (!retries.why.empty() && error.message == retries.refused) {
    error.message += fmt::format(" (not retried: {})", retries.why);
  }
  record_error(session, path, number, State::failed, error);
  throw error;
}

/// `idempotent` matters only together with on_change, so most steps need no record.
void record_change_options(Session& session, const std::string& path, const StepSpec& spec) {
  const StepOptions& options = spec.options;
  if (options.on_change.empty() &&
      (!options.idempotent ||
       inherited_option(session.state(), path, &ChangeOptions::on_change).value != "rerun")) {
    return;
  }
  const std::string_view owner = path_of_options(path, spec.kind);
  const auto known = records::kChangeOptions.find(session.state(), owner);
  ChangeOptions present = known.value_or(ChangeOptions());
  present.on_change = options.on_change;
  present.idempotent = options.idempotent;
  if (known != present) {
    session.journal.append(records::kChangeOptions.event(present, owner));
  }
}

// Runs the body once. Throws if the session is being stopped or the enclosing step was cancelled.
Task<AttemptEnd> AttemptRunner::run_once() {
  // On the heap, because malloc is much slower for a coroutine frame of more than 1 kB.
  const auto owned = std::make_unique<Attempt>();
  Attempt& attempt = *owned;
  attempt.path = path;
  attempt.number = number;
  attempt.retries = &retries;
  attempt.parent = outer.attempt;
  attempt.on_replay =
      spec.options.on_replay == OnReplay::unset ? outer.on_replay : spec.options.on_replay;
  record_change_options(session, path, spec);
  session.inputs.begin_attempt(*session.state().find_step(path),
                               attempt.on_replay == OnReplay::reuse);
  attempt.is_retry = is_retry;
  attempt.has_probe = static_cast<bool>(spec.options.probe);
  attempt.only_reads = spec.options.reads && session.dry_run == nullptr;
  Scope scope{.path = path,
              .attempt = &attempt,
              .cancel = outer.cancel->child(),
              .mode = Mode::act,
              .situation = outer.situation,
              .on_replay = attempt.on_replay};
  std::optional<WaitingSteps::Timeout> deadline;
  if (spec.options.timeout) {
    deadline.emplace(session.waiting, session.loop, path, *spec.options.timeout, scope.cancel);
  }
  Json result;
  std::exception_ptr thrown;
  try {
    if (number > 1 && AttemptReplay::has_trace(session, attempt)) {
      co_await AttemptReplay::of(session, attempt).begin(scope);
    }
    if (!is_question(spec.kind)) {
      RollbackWatch::of(session).resolve(attempt);
    } else if (spec.kind != Kind::gate && !session.state().questions.contains(path)) {
      require_accounted_work(session, scope);  // before a person repeats the work
    }
    try {
      result = co_await body(scope);
    } catch (const Skipped&) {
      check_for_rollback(session, attempt);
      throw;
    }
    if (outer.cancel->requested() || (deadline && deadline->passed())) {
      throw Cancelled(scope.cancel->reason());
    }
    if (!result.is_null() && spec.kind != Kind::gate) {
      require_accounted_work(session, scope);  // later steps would use the new value
    }
    check_for_rollback(session, attempt);
  } catch (const std::exception&) {
    thrown = std::current_exception();
  }
  const bool is_traced = attempt.replay && attempt.replay->must_end(!thrown);
  if (is_traced || thrown) {
    thrown = co_await end_replay(attempt, thrown);
  }
  AttemptEnd ended;
  if (is_ended_by_hand(session.state(), path)) {
    ended.value = recorded_end(session, *session.state().find_step(path), spec);
  } else if (thrown) {
    ended = end_by(attempt, thrown, deadline && deadline->passed());
  } else {
    record_left_out_work(session, attempt);
    ended.value = record_result(session, path, number, std::move(result));
    if (is_traced) {
      co_await attempt.replay->clean_up();
    }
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

// "Pay unless the balance suffices" skips in its second attempt, because the first one has paid.
RawJson AttemptRunner::skip(const Attempt& attempt, const std::string& reason) const {
  const auto is_earlier_work = [&attempt](const CallState* call) {
    return call->end == CallState::End::ok && !attempt.claimed.contains(call->begun);
  };
  const RunState& state = session.state();
  WorkAccounting::of(session).note_step_end(path);
  if (std::ranges::any_of(state.calls_of(*state.find_step(path)), is_earlier_work)) {
    session.notice(fmt::format("{}: an earlier attempt has done the work ({})", path, reason));
    return record_result(session, path, number, nullptr);
  }
  RawJson none("null");
  ValueTracker::of(session).end_step(*state.find_step(path));
  session.inputs.end_attempt(*state.find_step(path), State::skipped);
  session.journal.append(event::StepSkipped{.reason = reason, .actor = {}, .value = none}, path,
                         number);
  return none;
}

AttemptEnd AttemptRunner::end_by(const Attempt& attempt, std::exception_ptr thrown,
                                 bool timed_out) const {
  AttemptEnd ended;
  try {
    std::rethrow_exception(std::move(thrown));
  } catch (const Error& error) {
    ended.error = error;
  } catch (const Skipped& skipped) {
    ended.value = skip(attempt, skipped.reason);
    return ended;
  } catch (const CutShort& cut) {
    ended.error = cut.error;
    ended.cut_short = true;
    ended.has_inherited_call = cut.is_inherited;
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
// cancelled. A question or a suspended wait stays open when the session stops.
void AttemptRunner::end_cut_off(CancelReason reason) const {
  const StepState& step = *session.state().find_step(path);
  if (reason == CancelReason::stop && step.state == State::waiting &&
      (is_question(step.kind) || suspension_of(session.state(), step))) {
    return;
  }
  const bool has_open_call = !session.state().open_calls_of(path).empty();
  const bool interrupted = reason == CancelReason::stop || has_open_call;
  record_error(session, path, number, interrupted ? State::interrupted : State::cancelled,
               Error(Code::cancelled, std::string(why_cut(reason, has_open_call))));
}

// `nothing_done`: the attempt was interrupted, and its open calls had no effect or may be repeated.
bool AttemptRunner::is_tried_again(const Error& error, bool nothing_done) const {
  const RetryPolicy& policy = spec.options.retry;
  return retries.failed < policy.attempts &&
         (policy.covers(error) || (nothing_done && policy.on.empty() && may_pass(error)));
}

Task<void> AttemptRunner::pause(const Error& error) const {
  const std::chrono::milliseconds delay = retry_delay(spec.options.retry, retries.failed, error);
  Json recorded = recordable(session.vault, error.to_json());
  session.journal.append(
      event::StepRetrying{.error = std::move(recorded), .delay_ms = delay.count()}, path, number);
  try {
    co_await pause_before_retry(session, path, delay, outer.cancel);
  } catch (const Cancelled& cancelled) {
    end_cut_off(cancelled.reason);
    throw;
  }
}

/// Updates the error of an interrupted attempt. Returns whether its call counts as not done.
bool apply_finding(const ExaminationResult& examined, const StepSpec& spec, Error& error) {
  if (examined.has_not_done) {
    error.effect = EffectDone::none;
  }
  return examined.has_not_done || spec.options.idempotent;
}

/// Returns the step if it has made calls, and its last attempt was in an earlier session.
const StepState* with_earlier_calls(const Session& session, const std::string& path) {
  const StepState* step = session.settings.resumed ? session.state().find_step(path) : nullptr;
  const bool has_calls = step != nullptr && !step->calls.empty();
  return has_calls && step->started < session.state().starts.back() ? step : nullptr;
}

}  // namespace

Task<RawJson> run_attempts(Session& session, const Scope& outer, const std::string& path,
                           const StepSpec& spec, const Body& body) {
  if (const StepState* step = with_earlier_calls(session, path); step != nullptr) {
    co_await require_command_consent(session, outer, *step, spec);
    if (is_ended_by_hand(session.state(), path)) {
      co_return recorded_end(session, *step, spec);
    }
  }
  AttemptRunner runner{session, outer, path, spec, body};
  for (;;) {
    if (session.before_attempt) {
      const WaitingSteps::PersonWait waiting(session.waiting);
      co_await session.before_attempt(path, spec.kind, outer.cancel);
      if (is_ended_by_hand(session.state(), path)) {
        break;
      }
    }
    runner.begin();
    AttemptEnd ended = co_await runner.run_once();
    if (ended.value) {
      runner.check_inputs();
      co_return std::move(*ended.value);
    }
    Error error = std::move(*ended.error);
    bool nothing_done = false;
    if (ended.cut_short) {
      runner.interrupt(error);
      ExaminationResult examined = co_await examine_step(session, outer, path, spec);
      if (examined.result) {
        co_return std::move(*examined.result);
      }
      if (examined.has_done || ended.has_inherited_call) {
        continue;  // the body skips a call that took effect, and makes one that did not
      }
      nothing_done = apply_finding(examined, spec, error);
    }
    ++runner.retries.failed;
    if (!runner.is_tried_again(error, nothing_done)) {
      runner.fail(std::move(error));
    }
    co_await runner.pause(error);
    if (is_ended_by_hand(session.state(), path)) {
      break;
    }
  }
  co_return recorded_end(session, *session.state().find_step(path), spec);
}

}  // namespace runbook
