#include "engine/advice/ways_back.h"

#include "engine/advice/repeating_commands.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/step_titles.h"

namespace runbook {
namespace {

/// Returns the condition under which a finished step inside a failed one has to run again.
std::string reason_to_start_over(const RunState& state, const StepState& kept) {
  for (const StepState& step : state.steps) {
    if (step.kind != Kind::step || step.state != State::ok || step.index > kept.index ||
        step.started < kept.finished) {
      continue;
    }
    const StepState* outer = enclosing_step(state, step);
    if (outer == nullptr || is_under(kept.path, outer->path)) {
      return "if the kept work needs the new result of " + shown_step(state, step.path);
    }
  }
  return "if the kept work is outdated or was reverted";
}

}  // namespace

Error error_of_step(const StepState& step) {
  return Error::from_json(step.value.empty() ? Json() : step.value.parse());
}

bool is_stuck(const RunState& state, const StepState& failed) {
  const bool was_resumed = !state.starts.empty() && failed.first_started < state.starts.back();
  return was_resumed || error_of_step(failed).detail.contains("needs_rewind");
}

std::vector<NextStep> ways_back(const RunState& state, const std::string& run,
                                const StepState& failed) {
  std::vector<NextStep> steps;
  if (!state.open_calls.empty()) {
    return steps;  // rewind rejects an unknown outcome
  }
  const bool needs_rewind = error_of_step(failed).detail.contains("needs_rewind");
  if (is_stuck(state, failed) || partly_done_call(state, failed) != nullptr) {
    for (const std::string& path : preceding_work(state, failed, is_stuck(state, failed) ? 3 : 1)) {
      steps.push_back(rewind_suggestion(
          state, run, path, "if " + shown_step(state, path) + " must run again; then resume"));
      steps.back().rank = needs_rewind ? NextStep::Rank::main : NextStep::Rank::unlisted;
    }
  }
  const NextSession next = next_session(state);
  for (const StepState* kept : next.nested) {
    if (const std::string& outer = enclosing_step(state, *kept)->path;
        is_under(failed.path, outer)) {
      steps.push_back(rewind_suggestion(
          state, run, outer,
          reason_to_start_over(state, *kept) + ": starts " + shown_step(state, outer) + " over"));
      steps.back().rank = NextStep::Rank::alternative;
      break;
    }
  }
  return steps;
}

}  // namespace runbook
