#include "engine/operator/settled_call.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/formats/decoded_result.h"
#include "engine/base/path.h"
#include "engine/journal/given_up.h"
#include "engine/journal/next_action.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/rewind.h"
#include "engine/journal/signed_nonce.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/journal/stops/open_conflicts.h"

namespace runbook {
namespace {

/// A later attempt may have stopped before it reached the command.
const CallState* markable_failure(const RunState& state, const StepState& step) {
  const CallState* failed = failed_command(state, step);
  failed = failed != nullptr ? failed : partly_done_call(state, step);
  return failed != nullptr && failed->resource.empty() ? failed : nullptr;
}

/// Returns whether the step has begun another payment since this discarded one.
bool is_replaced(const RunState& state, const StepState& step, const CallState& discarded) {
  return std::ranges::any_of(step.calls, [&](std::uint32_t index) {
    const CallState& call = state.calls[index];
    return call.begun > discarded.begun && call.end != CallState::End::failed && is_payment(call);
  });
}

const CallState* markable_open_call(const RunState& state, const StepState& step) {
  const std::vector<const CallState*> open = state.open_calls_of(step.path);
  const auto meant = std::ranges::find_if(open, [&](const CallState* call) {
    return !call->forgotten || !is_replaced(state, step, *call);
  });
  return meant == open.end() ? nullptr : *meant;
}

Sentence marked_payment_text(const std::string& run, const std::string& step) {
  return format_sentence(
      "\nIts transaction can still be mined. The next session waits for that, and neither signs "
      "nor resends it.\nIf the payment was made in another way, cancel the transaction "
      "instead: {}",
      CommandLine{"skip", run, {{"--reason '...'"}}, step});
}

Sentence consequence_of(const std::string& run, const CallState& call, const CallVerdict& word) {
  if (is_payment(call)) {
    return word.done ? marked_payment_text(run, call.step)
                     : "\nThe next session repeats the call with the same nonce. If the "
                       "earlier transaction is mined first, the call counts as done.";
  }
  if (!call.resource.empty()) {
    return fmt::format(
        "\nBecause the call uses {}, the next session checks the call's outcome "
        "itself. Your mark applies only if that check is inconclusive.",
        call.resource);
  }
  if (!word.done) {
    return "\nThe next session retries the call from its start. It also repeats the step's earlier "
           "reads and idempotent calls, but not its finished non-idempotent calls.";
  }
  const std::string text = "\nThe step continues after the call.";
  if (lacks_decoded_value(call.arguments, word.result)) {
    return text +
           fmt::format(
               " If the recipe reads its decoded output, repeat this command with --result '{}'.",
               kDecodedResultForm);
  }
  return word.result.is_null()
             ? text +
                   " The call returns nil: if the recipe reads its result, repeat this command "
                   "with --result JSON, or with --result '{}' if no field matters."
             : text;
}

[[noreturn]] void refuse_settling(const StepState& step, Decision hint) {
  throw advised_error(Code::nothing_asked,
                      fmt::format("{} has no interrupted call or failed command: its state is {}",
                                  step.path, state_name(step.state)),
                      std::move(hint));
}

std::string unreachable_text(const StepState& step, const StepState& outer) {
  return fmt::format(
      "would not reach {}, because the enclosing step {} {}", step.path, outer.path,
      has_operator_decision(outer) ? fmt::format("is {}", decision_text(outer)) : "has finished");
}

/// Returns an enclosing step whose result, skip or mark keeps a resume from the step, or null.
const StepState* blocking_outer_step(const RunState& state, const StepState& step) {
  const StepState* outer = replayed_outer_step(state, step);
  return outer != nullptr ? outer : decided_ancestor(state, step.path);
}

/// Returns the confirmation of a mark, which promises no next attempt if there will be none.
Sentence confirmation_of(const RunState& state, const std::string& run, const StepState& step,
                         const CallState& call, const CallVerdict& word) {
  const std::string marked = fmt::format("Marked {} in {} as {}: {}", call.primitive, call.step,
                                         word.done ? "done" : "not done", call_description(call));
  const StepState* outer = call.resource.empty() ? blocking_outer_step(state, step) : nullptr;
  if (outer == nullptr) {
    return marked + consequence_of(run, call, word);
  }
  return fmt::format("{}\nA plain resume {}.", marked, unreachable_text(step, *outer));
}

Sentence withdrawal_text(const std::string& run, const StepState& step, const StepState* outer) {
  const std::string withdrawn =
      fmt::format("{} is no longer marked {}", step.path, state_name(step.state));
  if (outer != nullptr && has_operator_decision(*outer)) {
    return format_sentence(
        "{}.\nA resume {}. To withdraw that too: {}", withdrawn, unreachable_text(step, *outer),
        CommandLine{"mark", run, {{"--reason '...'"}}, outer->path, {"not-done"}});
  }
  if (outer != nullptr) {
    return fmt::format("{}.\nA plain resume {}. To run the step, resume with --rerun.", withdrawn,
                       unreachable_text(step, *outer));
  }
  return withdrawn +
         ": the next session runs the step. Its finished non-idempotent calls are not repeated.";
}

/// Returns the steps that a session has skipped because of this decision about their group or loop.
std::vector<std::string> skipped_with_group(const RunState& state, const StepState& group) {
  std::vector<std::string> paths;
  for (const StepState& step : state.steps) {
    if (group.attempts == 0 && step.state == State::skipped && !step.is_skipped_by_operator &&
        step.path != group.path && is_under(step.path, group.path)) {
      paths.push_back(step.path);
    }
  }
  return paths;
}

}  // namespace

const CallState* call_meant(const RunState& state, const StepState& step, bool is_done) {
  if (const CallState* open = markable_open_call(state, step)) {
    return open;
  }
  const CallState* failed = markable_failure(state, step);
  if (failed != nullptr && (has_operator_decision(step) ? is_done : !has_result(step.state))) {
    return failed;
  }
  const std::vector<const CallState*> calls = state.calls_of(step);
  const auto said = std::find_if(calls.rbegin(), calls.rend(),
                                 [](const CallState* call) { return call->said_done.has_value(); });
  return said == calls.rend() ? nullptr : *said;
}

const StepState* replayed_outer_step(const RunState& state, const StepState& step) {
  const StepState* outer = enclosing_step(state, step);
  while (outer != nullptr && (has_operator_decision(*outer) || !has_recorded_end(state, *outer))) {
    outer = enclosing_step(state, *outer);
  }
  return outer;
}

SettledCall settle_call(const RunState& state, const std::string& run, const StepState& step,
                        CallVerdict word) {
  const CallState* call = call_meant(state, step, word.done);
  if (step.state == State::ok && !step.marked) {
    refuse_settling(
        step,
        call != nullptr && word.done
            ? format_advice(
                  "you can still set the step's result: {}",
                  CommandLine{
                      "mark", run, {{"--reason '...'"}, {"--result '...'"}}, step.path, {"done"}})
            : format_advice("to run a step again: {}",
                            CommandLine{"resume", {}, {{"--rerun STEP"}}}));
  }
  if (call != nullptr) {
    SettledCall settled{.sentence = confirmation_of(state, run, step, *call, word)};
    Sequence marked = call->begun;
    if (call->end == CallState::End::failed && !call->said_done.has_value()) {
      settled.events.emplace_back(copy_for_mark(*call));
      marked = state.last + 1;
    }
    settled.events.emplace_back(
        event::CallMarked{.call = marked,
                          .done = word.done,
                          .result = word.done ? RawJson::of(word.result) : RawJson(),
                          .reason = std::move(word.reason),
                          .actor = std::move(word.actor)});
    return settled;
  }
  if (std::ranges::count(unanswered_conflicts(state), step.path, &ReplayConflict::step) > 0) {
    refuse_settling(step, format_advice("the step has a replay conflict; to list the answers: {}",
                                        CommandLine{"status", run}));
  }
  if (word.done || !(step.marked || step.state == State::skipped)) {
    refuse_settling(
        step, has_result(step.state)
                  ? Decision()
                  : format_advice("to run the rest of the step, use: {}", CommandLine{"resume"}));
  }
  const StepState* outer = replayed_outer_step(state, step);
  if (outer != nullptr) {
    throw answered_error(Code::nothing_asked, "a resume " + unreachable_text(step, *outer),
                         {{"to run it", {CommandLine{"resume", run, {{"--rerun", step.path}}}}}});
  }
  return {{event::StepMarked{.state = State::interrupted,
                             .value = RawJson(),
                             .reason = std::move(word.reason),
                             .actor = std::move(word.actor),
                             .renamed_from = {}}},
          withdrawal_text(run, step, blocking_outer_step(state, step)),
          skipped_with_group(state, step)};
}

Sentence open_call_notice(const std::string& run, const std::string& step, const CallState& call,
                          bool is_done) {
  const std::string text =
      fmt::format("\nThis call may still take effect: {}.", open_call_text(call));
  if (!is_payment(call)) {
    return text + "\nThe run's next session checks its outcome.";
  }
  return text + (is_done ? marked_payment_text(run, step)
                         : "\nThe next session cancels its transaction, unless it is mined first.");
}

Sentence left_out_by_hand(const RunState& state, const std::string& run, const StepState& step) {
  const CallState* open = markable_open_call(state, step);
  const CallState* last = open == nullptr ? markable_failure(state, step) : open;
  if (last == nullptr) {
    return {};
  }
  return format_sentence("\n{} To run the rest of the step instead: {}", left_out_text(*last),
                         CommandLine{"mark", run, {{"--reason '...'"}}, step.path, {"call-done"}});
}

}  // namespace runbook
