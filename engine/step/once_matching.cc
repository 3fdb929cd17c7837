#include "engine/step/once_matching.h"

#include <algorithm>
#include <utility>

#include "engine/journal/decided_calls.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/repeated_work.h"
#include "engine/step/examination.h"
#include "engine/step/fingerprint.h"
#include "engine/step/moves/equal_calls.h"
#include "engine/step/moves/work_question.h"
#include "engine/step/moves/work_transfer.h"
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

  CallAction decide(const CallRequest& request, const Json& arguments) const;
  bool is_said_to_be_new(const CallRequest& request) const;
  void check_inherited() const;
  CallAction take_moved(const CallRequest& request, const CallState& moved) const;
  [[noreturn]] void examine_inherited() const;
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

/// Returns the finished call that differs from the request only in the names of its secrets and
/// handles, or in holding a value that has become a secret since; null if there is none.
const CallState* recorded_under_other_names(const Session& session, const Scope& scope,
                                            const CallRequest& request, const Json& arguments) {
  const RunState& state = session.state();
  for (const CallState* call : state.calls_of(*state.find_step(request.step))) {
    if (call->end == CallState::End::ok && call->primitive == request.primitive &&
        call->occurrence == request.occurrence && !scope.attempt->claimed.contains(call->begun) &&
        (fingerprint(recordable(session.vault, call->arguments)) == request.fingerprint ||
         (!state.edits.empty() && differ_only_in_scope(state, call->arguments, arguments)))) {
      return call;
    }
  }
  return nullptr;
}

/// Asks the record, and stops the session if the call may be another step's.
CallAction OnceMatcher::decide(const CallRequest& request, const Json& arguments) const {
  for (;;) {
    if (!session.state().said_same.empty()) {
      check_inherited();
    }
    CallAction action = indexed_call_action(session.state(), *scope.attempt, request);
    if (std::holds_alternative<Stuck>(action)) {
      if (const CallState* same = recorded_under_other_names(session, scope, request, arguments)) {
        return Claim{same};
      }
    }
    if (!std::holds_alternative<Act>(action) || is_said_to_be_new(request)) {
      return action;
    }
    const EqualCall equal = EqualCalls::of(session).find(request, arguments);
    if (equal.call == nullptr) {
      ask_about_unused_same(session, request.step);
    }
    if (!equal.is_step_missing) {
      return equal.call == nullptr ? action : take_moved(request, *equal.call);
    }
    if (!ask_about_missing_work(session, request.step, equal.call)) {
      return action;
    }
  }
}

/// A rename can give a running step more calls, or a decision. Throws Cancelled, which ends at the
/// step with that decision, or CutShort if the step now has an open call.
void OnceMatcher::check_inherited() const {
  const RunState& state = session.state();
  Attempt& own = *scope.attempt;
  own.once_index = {};
  for (const Attempt* attempt = &own; attempt != nullptr; attempt = attempt->parent) {
    if (is_ended_by_hand(state, attempt->path)) {
      throw Cancelled(CancelReason::stop);
    }
  }
  if (std::ranges::any_of(state.open_calls_of(own.path), [&own](const CallState* call) {
        return !call->forgotten && !own.claimed.contains(call->begun);
      })) {
    examine_inherited();
  }
}

/// Ends the attempt, so that an open call that the step has just taken over is examined.
void OnceMatcher::examine_inherited() const {
  if (session.dry_run != nullptr) {
    stop_dry_run_at(session.state(), scope.attempt->path);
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
  return step == nullptr || is_named(state.said_new, request.step) ||
         (step->is_new && !was_edited_between(state, step->first_started, state.last + 1));
}

/// Stops the session if an edit may have moved the call here from another step. After --same, takes
/// that call over; if it is still open, throws CutShort so that it is examined.
CallAction OnceMatcher::take_moved(const CallRequest& request, const CallState& moved) const {
  const RunState& state = session.state();
  if (!is_named(state.said_same, request.step)) {
    stop_at(request.step, moved_call_question(state, request.step, moved));
  }
  // The decision comes first, so that a crash cannot leave the call here without it.
  const StepState* decided = decision_instead_of_result(state, moved);
  if (decided != nullptr) {
    record_error(session, request.step, scope.attempt->number, State::interrupted,
                 Error(Code::cancelled, "its call comes from a step that was skipped or marked"));
    copy_decision(session, *decided, request.step, scope.attempt->number);
  }
  session.journal.append(records::kMovedCall.event(request.occurrence, std::to_string(moved.begun)),
                         request.step, scope.attempt->number);
  scope.attempt->once_index = {};
  if (decided != nullptr) {
    throw Cancelled(CancelReason::stop);
  }
  if (moved.forgotten) {
    return Act{};  // the new call replaces the discarded payment
  }
  if (moved.end == CallState::End::open) {
    examine_inherited();
  }
  return Claim{&moved};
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
  const CallAction action = OnceMatcher{session, scope}.decide(request, spec.arguments);
  if (const auto* claim = std::get_if<Claim>(&action)) {
    EqualCalls::of(session).note_reached(*claim->call);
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
    EqualCalls::of(session).note_reached(recorded);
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

void require_accounted_work(Session& session, Scope& scope) {
  const OnceMatcher matcher{session, scope};
  const std::string& path = scope.attempt->path;
  if (!session.state().said_same.empty()) {  // a concurrent step may have applied it
    matcher.check_inherited();
  }
  const auto count_calls = [&] { return session.state().find_step(path)->calls.size(); };
  for (const std::size_t calls = count_calls(); ask_about_missing_work(session, path);) {
    matcher.check_inherited();
    if (count_calls() != calls) {
      matcher.examine_inherited();
    }
  }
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

bool was_begun_before(const Session& session, Attempt& attempt, const CallSpec& spec) {
  const RunState& state = session.state();
  OnceCallIndex& index = attempt.once_index;
  const StepState* step = state.find_step(attempt.path);
  for (; step != nullptr && index.indexed < step->calls.size(); ++index.indexed) {
    const CallState& call = state.calls[step->calls[index.indexed]];
    if (!call.forgotten) {
      index.begun.insert(call.primitive + call.fingerprint);
    }
    if (const std::string path = created_path(call); !path.empty()) {
      // No primitive's name is a path, so both kinds of entries share the set.
      const std::string present = session.locations.local_path(call, path);
      if (call.forgotten || call.end == CallState::End::failed) {
        index.begun.insert(present);
      } else {
        index.begun.erase(present);
      }
    }
  }
  return !index.begun.empty() && (index.begun.contains(spec.primitive + spec.fingerprint()) ||
                                  index.begun.contains(string_field(spec.arguments, "creates")));
}

}  // namespace runbook
