#include "engine/advice/kept_options.h"

#include "engine/advice/suggested_commands.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/submission.h"

namespace runbook {
namespace {

/// Returns the step of the session's --until; empty if it had none, or if that has taken effect.
std::string pending_until(const RunState& state) {
  const auto context = recorded_context(state);
  if (!context || !context->options || !context->options->contains("--until") || state.cancel) {
    return {};
  }
  if (is_submitted(state)) {
    return {};  // a resume without options keeps all those of the job
  }
  std::string until = context->options->at("--until");
  const StepState* step = state.find_step(until);
  // The exit code is 2 if there is no such step.
  const bool has_stopped = !state.session_open && state.phase == RunPhase::interrupted &&
                           (state.exit == 0 || state.exit == 2);
  return has_stopped || (step != nullptr && has_result(step->state)) ? "" : until;
}

}  // namespace

std::string with_kept_options(const RunState& state, const std::string& run,
                              const std::string& text) {
  const SuggestionContext kept{
      .run = run, .until = pending_until(state), .is_mocked = !state.created.mocked.is_null()};
  return kept.until.empty() && !kept.is_mocked ? text : render_suggestions(text, kept);
}

}  // namespace runbook
