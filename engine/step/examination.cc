#include "engine/step/examination.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/given_up.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/open_call.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/signed_nonce.h"
#include "engine/step/local_evidence.h"
#include "engine/step/open_call_decisions.h"
#include "engine/step/probes.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/step_events.h"

namespace runbook {
namespace {

constexpr std::chrono::milliseconds kVoidLimit{10'000};  // for payments that nobody wants any more
constexpr std::chrono::milliseconds kVoidPause{300};

std::string evidence_of(const std::string& path, const CallState& call, const std::string& seen) {
  return fmt::format("{} was interrupted in {}{}{}", path, call.primitive,
                     seen.empty() ? "; the outcome is unknown" : ": ", seen);
}

/// Returns whether the probe was not run for lack of a secret. The evidence may still exist, so
/// on_unknown does not apply.
bool needs_secret(const Outcome& outcome) {
  return outcome.error.contains("detail") && outcome.error.at("detail").contains("needs_secret");
}

/// Returns the error for an outcome that nobody can tell: the probe's own if it has one. `looked`
/// in its detail says that a later look may tell more.
Error unknown_error(const std::string& path, const CallState& call, const Outcome& outcome) {
  Error error = outcome.error.is_null()
                    ? Error(Code::outcome_unknown, evidence_of(path, call, outcome.text))
                    : Error::from_json(outcome.error);
  error.path = path;
  if (error.code == Code::outcome_unknown && call.resource.empty() && !needs_secret(outcome) &&
      !error.detail.contains("rerun_is_unsafe")) {
    error.hint += "; to decide in advance, set the step option on_unknown = \"rerun\" or \"fail\"";
  }
  const bool was_looked_at = !outcome.text.empty() || !outcome.error.is_null();
  if (was_looked_at && !outcome.is_over && (error.detail.is_null() || error.detail.is_object())) {
    error.detail["looked"] = true;
  }
  return error;
}

/// Returns whether a person has said since what is to become of the call, or of its step.
bool is_decided(const RunState& state, const CallState& call) {
  const StepState* step = state.find_step(call.step);
  return call.forgotten || call.said_done || step == nullptr || step->marked ||
         has_result(step->state) || decided_ancestor(state, call.step) != nullptr;
}

/// Records how the call ended, and who found that out.
void record_outcome(Session& session, const CallState& call, const Outcome& outcome,
                    std::string_view settled) {
  event::CallEnded ended{
      .call = call.begun, .result = {}, .error = nullptr, .settled = std::string(settled)};
  if (outcome.kind == Outcome::Kind::done) {
    if (outcome.is_over) {
      ended.settled = kSettledByCallDone;
    }
    ended.result = valid_json(recordable(session.vault, outcome.value));
  } else if (outcome.kind == Outcome::Kind::failed) {
    ended.error = recordable(session.vault, outcome.error);
  } else {
    ended.error = recordable(session.vault, not_done_error(outcome.progress));
  }
  session.journal.append(std::move(ended), call.step, call.attempt);
}

/// Returns the result that `call-done` gave to a call that can no longer take effect.
Outcome marked_outcome(const Session& session, const CallState& call) {
  Outcome outcome = Outcome::done(session.vault.from_references(call.result.parse()));
  outcome.is_over = true;
  return outcome;
}

/// Returns whether a call has had no effect but still may, as a transaction may until its
/// replacement is mined.
bool may_still_happen(const Outcome& outcome) {
  return outcome.kind == Outcome::Kind::not_done && !outcome.text.empty();
}

/// Asks the call's primitive. If that has no probe, nobody can tell. A call that cannot happen any
/// more ends as a person has said. With `is_final`, one that may still happen is in progress.
Task<Outcome> ask_primitive(Session& session, const CallState& call,
                            std::chrono::milliseconds limit, CancelPtr cancel,
                            bool is_final = true) {
  Probe probe = [&session, &call, &cancel, is_final]() -> Task<Outcome> {
    std::optional<Outcome> found;
    if (session.probe_call) {
      found = co_await session.probe_call(call, cancel);
    }
    Outcome probed = unless_unproven(session, call, found.value_or(Outcome::cannot_tell({})));
    if (is_final && is_payment(call) && may_still_happen(probed)) {
      probed.kind =
          probed.error.is_null() ? Outcome::Kind::in_progress : Outcome::Kind::cannot_tell;
    }
    co_return probed;
  };
  Outcome outcome = co_await ask_until_settled(session, std::move(probe), call.step, limit, cancel);
  if (outcome.kind != Outcome::Kind::cannot_tell) {
    co_return outcome;
  }
  if (outcome.is_over && is_decided(session.state(), call)) {
    record_if_unpaid(session, call, outcome);
    co_return call.said_done.value_or(false) ? marked_outcome(session, call) : Outcome::not_done();
  }
  const std::string ended = ended_with_session(
      session.logs.file(session.state().find_step(call.step)->index + 1, call.step, call.attempt));
  if (!ended.empty()) {
    outcome.text += fmt::format(
        "{}it may not have finished, because processes were stopped with its session: {}",
        outcome.text.empty() ? "" : "; ", ended);
  }
  co_return outcome;
}

/// Like ask_primitive(), but waits only until `deadline` for a call that may still happen.
Task<Outcome> ask_until_final(Session& session, const CallState& call,
                              std::chrono::milliseconds limit,
                              std::chrono::steady_clock::time_point deadline, CancelPtr cancel) {
  for (;;) {
    Outcome outcome = co_await ask_primitive(session, call, limit, cancel, false);
    if (!may_still_happen(outcome)) {
      co_return outcome;
    }
    if (session.loop.clock().steady() >= deadline) {
      co_return Outcome::cannot_tell(outcome.text);
    }
    co_await session.loop.sleep(kVoidPause, cancel);
  }
}

void report_open(Session& session, const CallState& call, const std::string& reason) {
  session.notice(fmt::format("the outcome of {} in {} is unknown{}{}", call.primitive,
                             shown_step(session.state(), call.step), reason.empty() ? "" : ": ",
                             reason));
}

/// Unlike ask_primitive(), does not wait for a probe that fails: a host that is gone must not keep
/// a run from being ended.
Task<void> wait_for_open_call(Session& session, const CallState& call) {
  bool is_in_progress = false;
  Probe probe = [&]() -> Task<Outcome> {
    Outcome found = Outcome::cannot_tell({});
    try {
      const std::optional<Outcome> probed = co_await session.probe_call(call, session.root.cancel);
      found = unless_unproven(session, call, probed.value_or(found));
    } catch (const Error& error) {
      found = Outcome::cannot_tell(error.message);
    }
    const bool was_in_progress =
        std::exchange(is_in_progress, found.kind == Outcome::Kind::in_progress);
    if (is_in_progress && !was_in_progress) {
      session.notice(format_sentence(
          "waiting for {} in {} to finish. To end the run now, without its finally steps, press "
          "Ctrl-C and then run: {}",
          call.primitive, shown_step(session.state(), call.step),
          CommandLine{"cancel", session.journal.run(), {{"--force"}}}));
    }
    co_return found;
  };
  const Outcome outcome = co_await ask_until_settled(session, std::move(probe), call.step,
                                                     kSettleLimit, session.root.cancel);
  if (is_in_progress) {
    throw SessionStop(RunPhase::unknown, unknown_error(call.step, call, outcome));
  }
  if (outcome.kind == Outcome::Kind::cannot_tell) {
    report_open(session, call, outcome.text);
  } else {
    record_outcome(session, call, outcome, "probe");
  }
}

/// The examination of one step. Lives in the frame of examine_step().
struct StepExaminer {
  Session& session;
  const std::string& path;
  const StepSpec& spec;
  const std::uint32_t number = session.state().find_step(path)->attempts;
  const std::chrono::milliseconds limit = spec.options.timeout.value_or(kSettleLimit);

  std::vector<const CallState*> open() const;
  void close_plain(const Outcome& outcome, std::string_view settled) const;
  [[noreturn]] void fail(Error error) const;
  void settle_unknown(const CallState& call, const Outcome& outcome) const;
};

/// A discarded payment stays open, so that the call that replaces it can adopt it.
std::vector<const CallState*> StepExaminer::open() const {
  std::vector<const CallState*> calls = session.state().open_calls_of(path);
  std::erase_if(calls, [](const CallState* call) { return call->forgotten && is_payment(*call); });
  return calls;
}

/// Ends the open calls that use nothing up. What uses up a resource may still happen, and is
/// settled by its primitive alone.
void StepExaminer::close_plain(const Outcome& outcome, std::string_view settled) const {
  for (const CallState* call : open()) {
    if (call->resource.empty()) {
      record_outcome(session, *call, outcome, settled);
    }
  }
}

void StepExaminer::fail(Error error) const {
  error.path = path;
  record_error(session, path, number, State::failed, error);
  throw error;
}

/// Does what on_unknown says. What uses up a resource is never made again before its end is known.
void StepExaminer::settle_unknown(const CallState& call, const Outcome& outcome) const {
  if (spec.options.on_unknown == OnUnknown::ask || !call.resource.empty() ||
      needs_secret(outcome)) {
    stop_unknown(session, path, number, unknown_error(path, call, outcome));
  }
  const std::string evidence = evidence_of(path, call, outcome.text);
  record_outcome(session, call, Outcome::not_done(), "on_unknown");
  if (spec.options.on_unknown == OnUnknown::fail) {
    fail(Error(Code::outcome_unknown, evidence));
  }
  if (was_on_other_host(session.state(), call.begun)) {
    session.notice(fmt::format("{}: on_unknown repeats {}, which may have taken effect in {}", path,
                               call.primitive, directory_text(session.state(), call.begun)));
  }
}

}  // namespace

Task<ExaminationResult> examine_step(Session& session, const Scope& outer, std::string path,
                                     const StepSpec& spec) {
  const StepExaminer step{session, path, spec};
  ExaminationResult examined;
  if (spec.options.idempotent) {
    step.close_plain(Outcome::not_done(), "idempotent");
  }
  if (spec.options.probe && !step.open().empty()) {
    Outcome outcome = co_await ask_step_probe(session, path, spec, step.limit, outer.cancel);
    if (outcome.kind == Outcome::Kind::done) {
      if (!step.open().empty()) {
        session.notice(fmt::format("{}: its probe reports that the step is done. {}", path,
                                   left_out_text(*step.open().front())));
      }
      // The result comes first. After a crash in between, the body would get nil from those calls.
      examined.result = record_result(session, path, step.number, outcome.value);
      close_calls_of_probed_steps(session);
      co_return examined;
    }
    if (outcome.kind == Outcome::Kind::failed) {
      step.close_plain(outcome, "step probe");
      step.fail(Error::from_json(outcome.error));
    }
    if (outcome.kind == Outcome::Kind::cannot_tell) {
      if (spec.options.on_unknown == OnUnknown::ask || needs_secret(outcome)) {
        stop_unknown(session, path, step.number,
                     unknown_error(path, *step.open().front(), outcome));
      }
      session.notice(fmt::format("{}: its probe cannot determine the outcome{}{}", path,
                                 outcome.text.empty() ? "" : ": ", outcome.text));
    }
    outcome.evidence = outcome.evidence.value_or(spec.options.evidence);
    if (const CallState* unproven = first_unproven(session, path, outcome)) {
      session.notice(ignored_probe_text(session, *unproven, outcome));  // its primitive may know
    } else if (outcome.kind == Outcome::Kind::not_done) {
      step.close_plain(outcome, "step probe");
    }
  }
  while (!step.open().empty()) {
    const CallState& call = *step.open().front();
    Outcome outcome = co_await ask_primitive(session, call, step.limit, outer.cancel);
    if (outcome.kind == Outcome::Kind::not_done && is_payment(call) &&
        call.said_done.value_or(false)) {  // a cancel or a skip has voided it since
      record_unpaid_mark(session, call, open_call_text(call) + " was cancelled");
      outcome = marked_outcome(session, call);
    }
    if (outcome.kind == Outcome::Kind::cannot_tell) {
      step.settle_unknown(call, outcome);
      continue;
    }
    examined.has_done = examined.has_done || outcome.kind == Outcome::Kind::done;
    examined.has_not_done = examined.has_not_done || outcome.kind == Outcome::Kind::not_done;
    record_outcome(session, call, outcome, "probe");
    if (is_payment(call) && outcome.is_over && !is_ending(path)) {
      check_payment_findings(session);
    }
  }
  co_return examined;
}

void close_calls_of_probed_steps(Session& session) {
  const RunState& state = session.state();
  for (const std::uint32_t index : std::vector(state.open_calls)) {
    const CallState& call = state.calls[index];
    const StepState* step = state.find_step(call.step);
    if (call.resource.empty() && !call.forgotten && step != nullptr && step->state == State::ok &&
        !step->marked) {
      record_outcome(session, call, Outcome::done(nullptr), "step probe");
    }
  }
}

void stop_dry_run_at(const RunState& state, const std::string& path) {
  const auto open = state.open_calls_of(path);
  stop_at(path, Error(Code::unknown_in_plan,
                      fmt::format("a resume first checks whether {} took effect",
                                  open.empty() ? "this step" : open_call_text(*open.front()))));
}

Task<std::optional<Error>> examine_failure(Session& session, const CallState& call, Error failure,
                                           CancelPtr cancel) {
  const Outcome outcome =
      co_await ask_primitive(session, call, std::chrono::milliseconds{0}, std::move(cancel));
  if (outcome.kind == Outcome::Kind::done) {
    record_outcome(session, call, outcome, "probe");
    co_return std::nullopt;
  }
  if (outcome.kind == Outcome::Kind::failed) {
    failure = Error::from_json(outcome.error).with_effect(EffectDone::done);
  } else if (outcome.kind == Outcome::Kind::not_done) {
    failure.effect = EffectDone::none;
    if (failure.detail.is_null() || failure.detail.is_object()) {
      failure.detail["not_done"] = true;
      if (!outcome.progress.empty()) {
        failure.detail["progress"] = outcome.progress;
      }
    }
  }
  co_return failure;
}

Task<void> wait_for_open_calls(Session& session) {
  std::vector<const CallState*> open;
  for (const std::uint32_t index : session.state().open_calls) {
    const CallState& call = session.state().calls[index];
    if (call.resource.empty() && !is_under(call.step, "finally") && !is_under(call.step, "undo")) {
      open.push_back(&call);
    }
  }
  if (open.empty() || !session.probe_call) {
    co_return;
  }
  session.replayed.next = "finally";  // only steps that end the run follow
  try {
    co_await session.prepare_to_act();
  } catch (const SessionStop& stop) {  // a probe must not look at another target
    for (const CallState* call : open) {
      report_open(session, *call, stop.error.message);
    }
    co_return;
  }
  for (const CallState* call : open) {
    co_await wait_for_open_call(session, *call);
  }
}

Task<void> settle_calls(Session& session, OpenCalls which) {
  const RunState& state = session.state();
  const bool only_payments = which == OpenCalls::payments || which == OpenCalls::recipe_payments;
  const auto is_meant = [&](std::uint32_t index) {
    const CallState& call = state.calls[index];
    if (only_payments) {
      return is_payment(call) && (which == OpenCalls::payments || !is_ending(call.step));
    }
    return !is_below_decision(state, call) &&
           (which == OpenCalls::all || !is_under(call.step, "finally"));
  };
  const std::chrono::milliseconds limit = only_payments ? kVoidLimit : kSettleLimit;
  const auto deadline = session.loop.clock().steady() + kVoidLimit;
  for (;;) {
    const auto open = std::ranges::find_if(state.open_calls, is_meant);
    if (open == state.open_calls.end()) {
      co_return;
    }
    const CallState& call = state.calls[*open];
    co_await session.prepare_to_act();
    const Outcome outcome =
        co_await ask_until_final(session, call, limit, deadline, session.root.cancel);
    if (outcome.kind == Outcome::Kind::cannot_tell) {
      throw SessionStop(RunPhase::unknown, unknown_error(call.step, call, outcome));
    }
    record_if_against_decision(session, call, outcome.kind == Outcome::Kind::done);
    record_outcome(session, call, outcome, "probe");
  }
}

}  // namespace runbook
