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
#include "engine/journal/signed_nonce.h"
#include "engine/journal/stops/edition.h"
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
  return is_payment(call) && call.begun < decided.finished && !call.said_done.has_value() &&
         !is_given_up(state, call) && deciding_step(state, call) == nullptr &&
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

[[noreturn]] void ask_about_payment(const StepState& step, const StepState& decided,
                                    std::string_view former, const CallState& call) {
  Error question = looks_former(
      step.path, former,
      fmt::format(R"(the new step "{}" is {}, but the removed step "{}" has an open payment: {})",
                  decided.path, decision_text(decided), call.step, call_description(call)));
  question.detail["decision"] = decided.state == State::ok ? "mark" : "skip";
  stop_at(step.path, std::move(question));
}

}  // namespace

void raise_failed_group(const Session& session, std::string_view path) {
  const StepState* group = advance_decision(session.state(), path);
  if (group != nullptr && group->state == State::failed) {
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
  if (step.attempts > 0 || state.open_calls.empty() || !has_strict_repairs(state) ||
      session.view.accept_new || is_named(state.said_new, step.path)) {
    return;
  }
  const StepState* decided =
      has_operator_decision(step) ? &step : decided_ancestor(state, step.path);
  if (decided == nullptr || has_calls_under(state, step.path)) {
    return;
  }
  for (const CallState* call : open_calls_under(state, "")) {
    const std::string former(counterpart_of(step.path, call->step));
    if (former.empty() || !is_missed_by(session, *decided, step, *call)) {
      continue;
    }
    const bool is_declared = std::ranges::count(old_paths(spec.request(step.path)), former) > 0;
    if (!is_declared && !spec.options.renamed_from.empty()) {
      continue;
    }
    if (!is_declared && !is_named(state.said_same, step.path)) {
      ask_about_payment(step, *decided, former, *call);
    }
    record_rename(session, step.path, former);
    return;
  }
}

}  // namespace runbook
