#include "engine/step/replay/kept_reactions.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "engine/base/path.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/rewind.h"
#include "engine/step/replay/step_changes.h"

namespace runbook {
namespace {

using replay::TracedCall;

struct KeptReaction {
  std::vector<std::string> work;
  std::vector<std::string> steps;

  /// Adds those of the steps that have had a side effect.
  void add_steps(const RunState& state, const std::vector<const StepState*>& replayed) {
    if (replayed.empty()) {
      return;
    }
    const InputHistory history(state);
    for (const StepState* step : replayed) {
      if (!step->marked && !only_waits(step->kind) && history.may_have_effect(*step)) {
        work.push_back(fmt::format("step \"{}\"", step->path));
        steps.push_back(step->path);
      }
    }
  }

  void add_to(Error& error) const {
    if (!work.empty() && (error.detail.is_null() || error.detail.is_object())) {
      error.detail["kept_reaction"] = {{"work", listed_calls(work)}, {"steps", steps}};
    }
  }
};

bool is_own_failure(const TracedCall& call) {
  return call.is_own() && call.end.status == replay::CallStatus::failed;
}

/// Returns whether a read has returned a failed status instead of raising an error.
bool is_failed_check(const TracedCall& call) {
  const Json& result = call.end.value;
  if (!call.is_own() || call.type != replay::CallClass::read ||
      call.end.status != replay::CallStatus::ok || !result.is_object()) {
    return false;
  }
  const bool is_request = call.primitive.starts_with("http.");
  const Json status = result.value(is_request ? "status" : "code", Json());
  return status.is_number_integer() && (is_request ? status >= 400 : status != 0);
}

/// Returns the failure that the last attempt has raised again, or has answered with `fail`.
const TracedCall* ending_failure(const replay::Trace& trace) {
  const std::size_t latest = trace.attempts.size() - 1;
  const replay::AttemptOutcome& outcome = trace.attempts.back();
  bool has_later_read = false;
  for (auto call = trace.calls.rbegin(); call != trace.calls.rend() && call->attempt == latest;
       ++call) {
    const bool is_answered = outcome.called_fail && !has_later_read;
    if (is_own_failure(*call) ||
        (is_failed_check(*call) && is_answered && outcome.rethrown.empty())) {
      const bool is_cause = std::ranges::count(outcome.rethrown, call->key) > 0 || is_answered;
      return is_cause && !call->is_skipped ? &*call : nullptr;
    }
    has_later_read |= call->type == replay::CallClass::read;
  }
  return nullptr;
}

}  // namespace

void note_kept_reaction(const RunState& state, const Attempt& attempt, const replay::Trace& trace,
                        Error& error) {
  const TracedCall* cause = ending_failure(trace);
  if (cause == nullptr || is_ending(attempt.path)) {
    return;
  }
  const auto first = std::ranges::find_if(trace.calls, [cause](const TracedCall& call) {
    return (is_own_failure(call) || is_failed_check(call)) && call.key == cause->key;
  });
  if (first->attempt == cause->attempt) {
    return;
  }
  const Sequence failure = first->end.sequence;
  const StepState& failed = *state.find_step(attempt.path);
  KeptReaction kept;
  if (attempt.nested_steps > 0) {
    std::vector<const StepState*> replayed;
    for (const StepState& step : state.steps) {
      if (step.state == State::ok && step.started > failure && step.finished < failed.started &&
          attempt.names.contains(&step, step.path)) {
        replayed.push_back(&step);
      }
    }
    kept.add_steps(state, replayed);
  }
  for (const CallState* call : state.calls_of(failed)) {
    if (call->end == CallState::End::ok && call->begun > failure && call->begun < failed.started &&
        attempt.claimed.contains(call->begun)) {
      kept.work.push_back(call_command(*call));
      kept.steps = {attempt.path};
    }
  }
  kept.add_to(error);
}

void note_kept_reaction(const Session& session, Error& error) {
  const RunState& state = session.state();
  const bool is_answered_failure =
      error.path.empty() && error.code == Code::recipe_failed && !state.fresh_failures.empty();
  const StepState* failed =
      state.find_step(is_answered_failure ? state.fresh_failures.begin()->first : error.path);
  if (!session.settings.resumed || failed == nullptr || failed->session != state.sessions ||
      is_ending(failed->path)) {
    return;
  }
  const std::string work = outermost_work(state, failed->path, "");
  // The recipe has requested a later step only if it has caught the failure.
  std::vector<const StepState*> replayed;
  for (const std::string& path : forgotten_by_rewind(state, work)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && step->state == State::ok && step->finished < state.starts.back() &&
        !is_under(path, work) && session.view.has_requested(state, path)) {
      replayed.push_back(step);
    }
  }
  KeptReaction kept;
  kept.add_steps(state, replayed);
  kept.add_to(error);
}

}  // namespace runbook
