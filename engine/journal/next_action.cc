#include "engine/journal/next_action.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/failures.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/replaced_calls.h"

namespace runbook {
namespace {

/// What a person ended before it ever began, and then took back, is as new as any other; and so is
/// a name whose step has moved.
bool is_begun(const StepState* step) {
  return step != nullptr && (step->first_started != 0 || !step->calls.empty());
}

std::vector<Sequence> unsettled_calls(const RunState& state, const StepState& step) {
  std::vector<Sequence> calls;
  for (const CallState* call : state.calls_of(step)) {
    if (call->end == CallState::End::open) {
      calls.push_back(call->begun);
    }
  }
  return calls;
}

// --- renamed steps -----------------------------------------------------------------------------

/// A rewound step counts, because it may have an open payment.
bool has_record(const StepState& step) {
  return step.state != State::pending || step.first_started != 0;
}

const StepState* named_before(const RunState& state, const SessionView& view,
                              const StepRequest& request) {
  for (const std::string& path : old_paths(request)) {
    const StepState* old = state.find_step(path);
    if (old != nullptr && has_record(*old) && !view.requested.contains(old, path)) {
      return old;
    }
  }
  return nullptr;
}

Action first_action(const RunState& state, const SessionView& view, const StepRequest& request) {
  if (const StepState* old = named_before(state, view, request)) {
    return Adopt{old};
  }
  const StepState* step = state.find_step(request.path);
  return Execute{.attempt = (step == nullptr ? 0 : step->attempts) + 1, .body_changed = false};
}

// --- unknown outcomes --------------------------------------------------------------------------

Refuse refuse_unknown(const StepState& step) {
  std::string evidence = fmt::format("the outcome of \"{}\" is unknown", step.path);
  if (!step.value.empty()) {
    evidence = Error::from_json(step.value.parse()).message;
  }
  Error error(Code::outcome_unknown, std::move(evidence));
  error.path = step.path;
  return Refuse{std::move(error)};
}

bool has_conflict(const StepState& step) {
  return !step.value.empty() && Error::from_json(step.value.parse()).detail.contains("conflict");
}

/// When the first of the steps under `prefix` began, 0 if a person ended one before; none if
/// nothing is known of any.
std::optional<Sequence> first_start_under(const RunState& state, std::string_view prefix) {
  std::optional<Sequence> first;
  for (const StepState* step : state.steps.under(prefix)) {
    if (has_record(*step)) {
      first = std::min(first.value_or(step->first_started), step->first_started);
    }
  }
  return first;
}

}  // namespace

std::vector<std::string> old_paths(const StepRequest& request) {
  std::vector<std::string> paths;
  if (!request.renamed_from.empty()) {
    paths = {join_path(parent_path(request.path), request.renamed_from),
             std::string(request.renamed_from)};
    std::erase(paths, request.path);
  }
  return paths;
}

bool has_recorded_end(const RunState& state, const StepState& step) {
  return has_result(step.state) || is_tolerated(state, step) ||
         (step.state == State::failed && (step.handled || step.marked));
}

Action next_action(const RunState& state, const SessionView& view, const StepRequest& request) {
  const StepState* step = state.find_step(request.path);
  if (step != nullptr && has_recorded_end(state, *step)) {
    return Replay{step};
  }
  if (is_closed(state, request.path)) {
    return Withhold{};
  }
  if (!is_begun(step)) {
    return first_action(state, view, request);
  }
  // It began before somebody said what it was called: what it was stopped for.
  if (const StepState* old = named_before(state, view, request);
      old != nullptr && was_edited_between(state, old->first_started, step->first_started)) {
    return Adopt{old};
  }
  std::vector<Sequence> calls = unsettled_calls(state, *step);
  if (!calls.empty()) {
    return Examine{std::move(calls)};
  }
  // Its calls are settled, so it is a finished call that the body no longer makes. A conflict
  // is detected anew, since it may have been answered, or the arguments restored.
  if (step->state == State::unknown && !has_conflict(*step) && !is_new_call(state, step->path)) {
    return refuse_unknown(*step);
  }
  return Execute{
      .attempt = step->attempts + 1,
      .body_changed = step->body != 0 && request.body != 0 && step->body != request.body};
}

std::optional<std::string> old_prefix(const RunState& state, const SessionView& view,
                                      const StepRequest& request) {
  const std::optional<Sequence> begun = first_start_under(state, request.path);
  for (std::string& path : old_paths(request)) {
    const std::optional<Sequence> old = first_start_under(state, path);
    // Once it was taken over, what has the old name is a new group of that name.
    const bool is_former =
        old && (begun.value_or(0) == 0 || was_edited_between(state, *old, *begun));
    if (is_former && !view.scopes.contains(path) && !view.has_requested(state, path)) {
      return std::move(path);
    }
  }
  return std::nullopt;
}

CallAction next_call_action(const RunState& state, const CallRequest& request,
                            const std::unordered_set<Sequence>& claimed, std::size_t passed) {
  const StepState* step = state.find_step(request.step);
  if (step == nullptr) {
    return Act{};
  }
  const CallState* unclaimed = nullptr;
  for (std::size_t i = passed; i < step->calls.size(); ++i) {
    const CallState* call = &state.calls[step->calls[i]];
    if (call->forgotten || call->end == CallState::End::failed ||
        call->primitive != request.primitive || claimed.contains(call->begun)) {
      continue;
    }
    if (call->end == CallState::End::ok && call->fingerprint == request.fingerprint &&
        call->occurrence == request.occurrence) {
      return Claim{call};
    }
    if (unclaimed == nullptr) {
      unclaimed = call;
    }
  }
  if (unclaimed == nullptr || is_new_call(state, request.step)) {
    return Act{};
  }
  return Stuck{
      fmt::format("{} now calls {} with different arguments than the earlier call, which attempt "
                  "{} {}. An operator must decide whether to make the new call as well",
                  request.step, request.primitive, unclaimed->attempt,
                  unclaimed->end == CallState::End::ok ? "finished" : "began"),
      unclaimed};
}

}  // namespace runbook
