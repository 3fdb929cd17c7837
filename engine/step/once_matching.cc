#include "engine/step/once_matching.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/decided_calls.h"
#include "engine/journal/given_up.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/rewind.h"
#include "engine/step/examination.h"
#include "engine/step/fingerprint.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/replay/attempt_replay.h"
#include "engine/step/replay/changed_inputs.h"
#include "engine/step/replay/conflict_details.h"
#include "engine/step/replay/replayed_call.h"
#include "engine/step/step_events.h"

namespace runbook {
namespace {

struct OnceMatcher {
  Session& session;
  Scope& scope;

  CallAction decide(const CallRequest& request) const;
  bool is_said_to_be_new(const CallRequest& request) const;
  const CallState* find_former(const CallRequest& request) const;
  void adopt(const StepState& former, const CallRequest& request, const Error& question) const;
  void pass_on(const StepState& decided, const CallRequest& request) const;
  void check_inherited(const CallRequest& request) const;
  CallAction take_moved(const CallRequest& request) const;
  [[noreturn]] void examine_inherited(const CallRequest& request) const;
};

CallAction indexed_call_action(const RunState& state, Attempt& attempt,
                               const CallRequest& request) {
  for (const Sequence begun : attempt.substituted) {
    const CallState& call = state.calls[state.call_index.at(begun)];
    if (call.primitive == request.primitive && call.fingerprint == request.fingerprint &&
        call.occurrence == request.occurrence) {
      return Claim{&call};
    }
  }
  const StepState* step = state.find_step(attempt.path);
  std::size_t& passed = attempt.once_index.passed;
  for (; step != nullptr && passed < step->calls.size(); ++passed) {
    const CallState& call = state.calls[step->calls[passed]];
    if (!call.forgotten && call.end != CallState::End::failed &&
        !attempt.claimed.contains(call.begun)) {
      break;
    }
  }
  return next_call_action(state, request, attempt.claimed, passed);
}

/// Returns the finished call that differs from the request only in holding a value that has become
/// a secret since, or null. Earlier versions recognised fewer secrets in responses.
const CallState* recorded_before_it_was_secret(const Session& session, const Scope& scope,
                                               const CallRequest& request) {
  const RunState& state = session.state();
  for (const CallState* call : state.calls_of(*state.find_step(request.step))) {
    if (call->end == CallState::End::ok && call->primitive == request.primitive &&
        call->occurrence == request.occurrence && !scope.attempt->claimed.contains(call->begun) &&
        fingerprint(recordable(session.vault, call->arguments)) == request.fingerprint) {
      return call;
    }
  }
  return nullptr;
}

/// Adds the skip or mark that --same would keep to a question about `call`.
Error with_decision(Error question, const RunState& state, const CallState& call) {
  if (const StepState* decided = decision_instead_of_result(state, call)) {
    question.message +=
        fmt::format(". Step \"{}\" was {}; with --same, that applies to the whole new step",
                    decided->path, decision_text(*decided));
  }
  return question;
}

/// Asks the record, and stops the session if the call may be a former step's under another name.
CallAction OnceMatcher::decide(const CallRequest& request) const {
  const RunState& state = session.state();
  if (!state.said_same.empty()) {
    check_inherited(request);
  }
  CallAction action = indexed_call_action(state, *scope.attempt, request);
  if (std::holds_alternative<Stuck>(action)) {
    if (const CallState* same = recorded_before_it_was_secret(session, scope, request)) {
      return Claim{same};
    }
  }
  if (!std::holds_alternative<Act>(action) || is_said_to_be_new(request)) {
    return action;
  }
  const CallState* former = find_former(request);
  if (former == nullptr) {
    return take_moved(request);
  }
  const Error question = looks_former(
      request.step, former->step,
      fmt::format(
          "the new step \"{}\" is about to repeat a call that the removed step \"{}\" {}: {}",
          request.step, former->step, former->end == CallState::End::ok ? "made" : "may have made",
          described_call(*former)));
  if (!is_named(state.said_same, request.step)) {
    stop_at(request.step, with_decision(question, state, *former));
  }
  const StepState* decided = decision_instead_of_result(state, *former);
  const std::optional<StepState> decision =
      decided == nullptr ? std::nullopt : std::optional(*decided);
  adopt(*state.find_step(former->step), request, question);
  if (decision && deciding_step(state, *former) == nullptr) {  // it has left the decided step
    pass_on(*decision, request);
  }
  check_inherited(request);
  return indexed_call_action(state, *scope.attempt, request);
}

/// Transfers the records under the prefix that `question` names. If the recipe still has the old
/// prefix, transfers only the record of the former step.
void OnceMatcher::adopt(const StepState& former, const CallRequest& request,
                        const Error& question) const {
  const RunState& state = session.state();
  std::string to = string_field(question.detail, "step");
  StepState from;
  from.path = string_field(question.detail, "renamed_from");
  const bool is_prefix_meant =
      is_named(state.said_same, to) || decided_ancestor(state, former.path) != nullptr;
  if (!is_prefix_meant || session.view.scopes.contains(from.path) ||
      !is_left_behind(state, session.view, from, {request.step})) {
    to = request.step;
    from.path = former.path;
  }
  // A running step would receive only the calls, and not the decision.
  const Error why(Code::cancelled, "the step was marked or skipped under its former name");
  for (const StepState& step : state.steps) {
    if (step.state != State::running || !is_under(step.path, to)) {
      continue;
    }
    const StepState* old = state.find_step(from.path + step.path.substr(to.size()));
    if (old != nullptr && (old->marked || old->state == State::skipped)) {
      record_error(session, step.path, step.attempts, State::interrupted, why);
    }
  }
  record_rename(session, to, from.path);
}

/// Ends the requesting step with the skip or mark of the step that its call comes from.
void OnceMatcher::pass_on(const StepState& decided, const CallRequest& request) const {
  const std::string reason = fmt::format("its call comes from step \"{}\", which was {}",
                                         decided.path, decision_text(decided));
  const std::string& user = session.state().session.user;
  const std::string actor = user.empty() ? "--same" : user;  // only a recipe's own skip has none
  const std::uint32_t number = scope.attempt->number;
  record_error(session, request.step, number, State::interrupted, Error(Code::cancelled, reason));
  if (decided.state == State::skipped) {
    session.journal.append(
        event::StepSkipped{.reason = reason, .actor = actor, .value = decided.value}, request.step,
        number);
  } else {
    session.journal.append(event::StepMarked{.state = decided.state,
                                             .value = decided.value,
                                             .reason = reason,
                                             .actor = actor,
                                             .renamed_from = {}},
                           request.step, number);
  }
}

/// A rename can give a running step more calls, or a decision. Throws Cancelled, which ends at the
/// step with that decision, or CutShort if the step now has an open call.
void OnceMatcher::check_inherited(const CallRequest& request) const {
  const RunState& state = session.state();
  Attempt& own = *scope.attempt;
  own.once_index = {};
  for (const Attempt* attempt = &own; attempt != nullptr; attempt = attempt->parent) {
    if (is_ended_by_hand(state, attempt->path)) {
      throw Cancelled(CancelReason::stop);
    }
  }
  if (std::ranges::any_of(state.open_calls_of(request.step), [&own](const CallState* call) {
        return !call->forgotten && !own.claimed.contains(call->begun);
      })) {
    examine_inherited(request);
  }
}

/// Ends the attempt, so that an open call that the step has just taken over is examined.
void OnceMatcher::examine_inherited(const CallRequest& request) const {
  if (session.dry_run != nullptr) {
    stop_dry_run_at(session.state(), request.step);
  }
  CutShort cut(Error(Code::cancelled,
                     "a call was interrupted before an edit renamed its step or moved it here"));
  cut.is_inherited = true;
  throw cut;
}

/// Returns whether the step's calls need not be compared with those of other steps.
bool OnceMatcher::is_said_to_be_new(const CallRequest& request) const {
  const RunState& state = session.state();
  if (!session.settings.resumed || session.settings.accept_new) {
    return true;
  }
  const StepState* step = state.find_step(request.step);
  return step == nullptr || step->is_new || is_named(state.said_new, request.step);
}

/// Stops the session if an edit may have moved the call here from another step. After --same, takes
/// that call over; if it is still open, throws CutShort so that it is examined.
CallAction OnceMatcher::take_moved(const CallRequest& request) const {
  const RunState& state = session.state();
  const CallState* moved = session.moved_calls.find(state, session.view, request);
  if (moved == nullptr) {
    return Act{};
  }
  const StepState* decided = decision_instead_of_result(state, *moved);
  if (!is_named(state.said_same, request.step)) {
    const Error question = looks_moved(request.step, *moved);
    stop_at(request.step, decided == nullptr ? question : with_decision(question, state, *moved));
  }
  // The decision comes first, so that a crash cannot leave the call here without it.
  if (decided != nullptr) {
    pass_on(*decided, request);
  }
  session.journal.append(
      records::kMovedCall.event(request.occurrence, std::to_string(moved->begun)), request.step,
      scope.attempt->number);
  scope.attempt->once_index = {};
  if (decided != nullptr) {
    throw Cancelled(CancelReason::stop);
  }
  if (moved->forgotten) {
    return Act{};  // the new call replaces the discarded payment
  }
  if (moved->end == CallState::End::open) {
    examine_inherited(request);
  }
  return Claim{moved};
}

/// Returns the equal call of a step that the recipe no longer asks for; null if there is none.
const CallState* OnceMatcher::find_former(const CallRequest& request) const {
  const RunState& state = session.state();
  if (!session.former_calls || session.former_calls->is_outdated(state)) {
    session.former_calls.emplace(state);
  }
  return session.former_calls->find(state, session.view, request);
}

/// Returns whether the step has finished an equal call that this attempt has not reached.
bool has_unclaimed_equal(const RunState& state, const Attempt& attempt,
                         const CallRequest& request) {
  return std::ranges::any_of(
      state.calls_of(*state.find_step(attempt.path)), [&](const CallState* call) {
        return call->end != CallState::End::failed && call->fingerprint == request.fingerprint &&
               !attempt.claimed.contains(call->begun);
      });
}

}  // namespace

CallRequest next_call_request(const Scope& scope, const CallSpec& spec) {
  std::string print = spec.fingerprint();
  const std::uint32_t occurrence = scope.attempt->occurrences[{spec.primitive, print}]++;
  return {.step = scope.attempt->path,
          .primitive = spec.primitive,
          .fingerprint = std::move(print),
          .occurrence = occurrence};
}

const CallState* match_once_call(Session& session, Scope& scope, const CallSpec& spec,
                                 const CallRequest& request, const ReplayedCall* traced) {
  Attempt& attempt = *scope.attempt;
  const CallAction action = OnceMatcher{session, scope}.decide(request);
  if (const auto* claim = std::get_if<Claim>(&action)) {
    check_inputs_of_kept_call(session, attempt, *claim->call);
    return claim->call;
  }
  const auto* stuck = std::get_if<Stuck>(&action);
  if (stuck == nullptr) {
    return nullptr;
  }
  if (traced == nullptr) {
    stop_unknown(session, attempt.path, attempt.number,
                 Error(Code::outcome_unknown, stuck->evidence));
  }
  if (traced->retries_failure() && !has_unclaimed_equal(session.state(), attempt, request)) {
    return nullptr;
  }
  ReplayConflicts& conflicts = attempt.replay->conflicts;
  const CallState& recorded = *stuck->call;
  const bool is_other_call = attempt.replay->was_made_elsewhere(recorded, traced->site());
  if (conflicts.keeps_call(recorded) && !is_other_call) {
    attempt.substituted.push_back(recorded.begun);
    return &recorded;
  }
  ReplayConflict conflict{.kind = StopKind::changed_call,
                          .call = traced->name(),
                          .text = stuck->evidence,
                          .details = difference_details(session, recorded.arguments,
                                                        recorded.begun_time, spec.arguments, true)};
  // Reusing the results before it can still lead the step back to the recorded call.
  const bool has_diverged = conflicts.has_repeated() || attempt.replay->has_new_input;
  conflict.can_reuse = !is_other_call || (has_diverged && !conflicts.keeps_call(recorded));
  stop_unknown(session, attempt.path, attempt.number,
               conflicts.ask_about_call(std::move(conflict), recorded));
}

void skip_once_call(const RunState& state, Attempt& attempt, const std::string& primitive,
                    const std::string& fingerprint) {
  const CallRequest request{.step = attempt.path,
                            .primitive = primitive,
                            .fingerprint = fingerprint,
                            .occurrence = attempt.occurrences[{primitive, fingerprint}]++};
  const CallAction action = indexed_call_action(state, attempt, request);
  if (const auto* claim = std::get_if<Claim>(&action)) {
    attempt.claimed.insert(claim->call->begun);
  }
}

bool was_begun_before(const RunState& state, Attempt& attempt, const CallSpec& spec) {
  OnceCallIndex& index = attempt.once_index;
  const StepState* step = state.find_step(attempt.path);
  for (; step != nullptr && index.indexed < step->calls.size(); ++index.indexed) {
    const CallState& call = state.calls[step->calls[index.indexed]];
    if (!call.forgotten) {
      index.begun.insert(call.primitive + call.fingerprint);
    }
  }
  return !index.begun.empty() && index.begun.contains(spec.primitive + spec.fingerprint());
}

}  // namespace runbook
