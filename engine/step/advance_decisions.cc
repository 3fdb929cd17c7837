#include "engine/step/advance_decisions.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/journal/decided_calls.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/given_up.h"
#include "engine/journal/next_action.h"
#include "engine/journal/open_call.h"
#include "engine/journal/rewind.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/step_events.h"

namespace runbook {
namespace {

/// Returns the record at this path if it is only a skip or a mark, and otherwise null.
const StepState* advance_decision(const RunState& state, std::string_view path) {
  const StepState* step = state.find_step(path);
  return step != nullptr && step->attempts == 0 && has_operator_decision(*step) ? step : nullptr;
}

/// Returns whether the call is a payment of a removed step, and was open at the decision.
bool is_missed_by(const Session& session, const StepState& decided, const StepState& requested,
                  const CallState& call) {
  const RunState& state = session.state();
  return call.begun < decided.finished && is_undecided_payment(state, call) &&
         is_left_behind(state, session.view, *state.find_step(call.step), {requested.path});
}

/// Returns the path at or above `former` that `path` may replace, because the two differ only in
/// their name or only in their parent. Returns an empty path if there is none.
std::string_view counterpart_of(std::string_view path, std::string_view former) {
  while (!former.empty() && parent_path(former) != parent_path(path) &&
         last_segment(former) != last_segment(path)) {
    former = parent_path(former);
  }
  return is_under(path, former) ? "" : former;
}

bool has_calls_under(const RunState& state, std::string_view path) {
  return std::ranges::any_of(state.calls,
                             [path](const CallState& call) { return is_under(call.step, path); });
}

/// Returns whether a payment may still be open under a former name of this record.
bool may_have_former_payment(const Session& session, const StepState& step) {
  const RunState& state = session.state();
  return step.attempts == 0 && !session.view.accept_new && !is_named(state.said_new, step.path) &&
         !has_calls_under(state, step.path);
}

std::string_view module_of(std::string_view primitive) {
  return primitive.substr(0, primitive.find('.'));
}

/// Gives the step the records of `former` after --same, and otherwise throws SessionStop to ask.
void transfer_or_ask(Session& session, const StepState& step, const StepState& decided,
                     const std::string& former, const CallState& call) {
  if (is_named(session.state().said_same, step.path)) {
    record_rename(session, std::string(step.path), former);
    return;
  }
  Error question = looks_former(
      step.path, former,
      fmt::format(R"(the new step "{}" is {}, but the removed step "{}" has an open payment: {})",
                  decided.path, decision_text(decided), call.step, call_description(call)));
  question.detail["decision"] = decided.state == State::skipped ? "skip" : "mark";
  stop_at(step.path, std::move(question));
}

/// The decided path may be a group, or lie anywhere, so --same could not tell which records to
/// transfer. The operator skips the former step instead.
[[noreturn]] void ask_before_resending(const std::string& run, const StepState& decided,
                                       const CallState& call) {
  Error question = answered_error(
      Code::step_renamed,
      fmt::format(R"("{}" is {}, but the removed step "{}" has an open payment: {})", decided.path,
                  decision_text(decided), call.step, call_description(call)),
      {{"to cancel the payment", {CommandLine{"skip", run, {{"--reason '...'"}}, call.step}}},
       {"to send it", {CommandLine{"resume", run, {{"--new", decided.path}}}}}},
      Json{{"step", decided.path}, {"payment_step", call.step}});
  question.effect = EffectDone::none;
  stop_at(decided.path, std::move(question));
}

}  // namespace

void raise_failed_group(const Session& session, std::string_view path) {
  const StepState* group = advance_decision(session.state(), path);
  if (group == nullptr || group->state != State::failed) {
    return;
  }
  // A replay follows the run as far as it ever got, to find the undo functions of later steps.
  const bool was_passed =
      !group->handled && std::ranges::any_of(session.state().steps, [group](const StepState& step) {
        return &step != group && is_under(step.path, group->path);
      });
  if (!session.settings.replay_only || !was_passed) {
    throw recorded_error(session, *group);
  }
}

bool skip_in_decided_group(Session& session, const std::string& path, std::uint32_t attempts) {
  const StepState* group = decided_ancestor(session.state(), path);
  if (group == nullptr || group->attempts > 0) {
    return false;
  }
  session.journal.append(
      event::StepSkipped{.reason = fmt::format("{} is {}", group->path, decision_text(*group)),
                         .actor = {},
                         .value = RawJson("null")},
      path, attempts);
  return true;
}

void reject_call_in_decided_group(const Session& session, const Scope& scope,
                                  const std::string& primitive) {
  const std::string& step = scope.attempt->path;
  for (std::string_view path = scope.path; path.size() > step.size(); path = parent_path(path)) {
    if (const StepState* group = advance_decision(session.state(), path)) {
      const CommandLine withdrawal{
          "mark", session.journal.run(), {{"--reason '...'"}}, group->path, {"not-done"}};
      stop_at(step,
              advised_error(
                  Code::record_protected,
                  fmt::format(R"(the group "{}" is {}, but its call of {} is part of step "{}")",
                              path, decision_text(*group), primitive, step),
                  format_advice("to leave the call out, skip that step or edit the recipe. To make "
                                "it: {}",
                                withdrawal)));
    }
  }
}

void check_former_payments(Session& session, const StepState& step, const StepSpec& spec) {
  const RunState& state = session.state();
  if (state.open_calls.empty() || !may_have_former_payment(session, step)) {
    return;
  }
  const StepState* decided =
      has_operator_decision(step) ? &step : decided_ancestor(state, step.path);
  if (decided == nullptr) {
    return;
  }
  const std::vector<std::string> declared = old_paths(spec.request(step.path));
  for (const CallState* call : open_calls_under(state, "")) {
    if (!is_missed_by(session, *decided, step, *call)) {
      continue;
    }
    if (declared.empty()) {
      if (const std::string_view former = counterpart_of(step.path, call->step); !former.empty()) {
        transfer_or_ask(session, step, *decided, std::string(former), *call);
        return;
      }
    } else if (const auto former = std::ranges::find_if(
                   declared, [call](const auto& path) { return is_under(call->step, path); });
               former != declared.end()) {
      record_rename(session, step.path, *former);
      return;
    }
  }
}

void check_payments_before_resending(const Session& session, std::string_view primitive) {
  const RunState& state = session.state();
  if (!session.settings.resumed || state.edits.empty()) {
    return;
  }
  for (const CallState* call : open_calls_under(state, "")) {
    const bool is_resent = primitive.empty() || module_of(primitive) == module_of(call->primitive);
    if (!is_resent || session.view.has_requested(state, call->step)) {
      continue;
    }
    for (const StepState& step : state.steps) {
      if (has_operator_decision(step) && may_have_former_payment(session, step) &&
          is_missed_by(session, step, step, *call)) {
        ask_before_resending(session.journal.run(), step, *call);
      }
    }
  }
}

}  // namespace runbook
