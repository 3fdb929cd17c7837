#include "engine/view/errors/offered_commands.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/advice/conflict_answers.h"
#include "engine/advice/input_answers.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/start_arguments.h"
#include "engine/journal/stops/repeated_steps.h"
#include "engine/journal/waits/open_requests.h"

namespace runbook {
namespace {

void add_restart(Suggestions& steps, const RunState& state, const std::string& run) {
  const std::string arguments = restart_arguments(state);
  const bool can_help = state.phase == RunPhase::failed || !unanswered_conflicts(state).empty() ||
                        Error::from_json(state.error).code == Code::service_gone;
  const bool differs_from_resume = arguments.find(" -p ") != std::string::npos ||
                                   std::ranges::any_of(state.steps, has_result, &StepState::state);
  if (arguments.empty() || !can_help || !differs_from_resume ||
      is_ending(string_field(state.error, "path"))) {
    return;
  }
  const std::string repeats = new_run_repeats(state);
  const bool is_keyed = !state.created.once_for.is_null();
  steps.push_back(
      {.command = "run",
       .run = is_keyed ? run : "",
       .meaning = "cancels this run and starts over" +
                  (repeats.empty() ? "" : ";" + repeats.substr(repeats.find(" repeats"))),
       .options = {{arguments}, {is_keyed ? "--fresh" : "--restart"}},
       .repeats_calls = !once_steps_text(state, calls_outside_handlers(state)).empty()});
}

void replace_rewind(Suggestion& step, const RunState& state) {
  constexpr std::string_view kThen = "; then resume";
  if (const std::size_t at = step.meaning.find(kThen); at != std::string::npos) {
    step.meaning.erase(at, kThen.size());
  }
  step.command = "resume";
  step.options = continuation(state, step.run).with("--from", step.options.front().step).options;
}

}  // namespace

Suggestions offered_steps(const RunState& state, const std::string& run, Suggestions steps,
                          bool confirms) {
  if (steps.empty() || state.session_open) {
    return steps;
  }
  const Error error = Error::from_json(state.error);
  if (const Suggestions hinted = commands_in(error.hint);
      error.code == Code::recipe_failed && hinted.size() == 1 && hinted[0].command == "cancel" &&
      error.hint.find("resume") == std::string::npos && !state.cancel) {
    std::erase_if(steps, [](const Suggestion& step) { return step.command == "cancel"; });
    steps.insert(steps.begin(), with_kept_options({"cancel", run, "ends the run, as the hint says"},
                                                  kept_options(state, run)));
  }
  steps = with_from_answer(state, std::move(steps));
  add_restart(steps, state, run);
  const bool can_resume = state.phase == RunPhase::failed && state.open_calls.empty() &&
                          predicted_conflicts(state).empty();
  for (auto step = steps.begin() + 1; step != steps.end(); ++step) {
    if (can_resume && step->command == "rewind" && !step->options.front().step.empty()) {
      replace_rewind(*step, state);
    }
    if (confirms && (step->has("--from") || step->has("--restart")) &&
        (step->repeats_calls || !open_requests(state).empty() ||
         !rewritten_files(state, restarted_steps(state, *step)).empty())) {
      *step = step->with("--yes");
    }
  }
  return steps;
}

Suggestions printed_steps(Suggestions steps) {
  const bool can_restart = !steps.empty() && steps.back().command == "run";
  const bool is_correction = std::ranges::any_of(steps, is_correcting);
  const std::size_t limit = !is_correction ? 3 : steps.front().has("--reuse") ? 5 : 4;
  Suggestions printed;
  for (const Suggestion& step : steps) {
    const bool is_minor = step.rank == Suggestion::Rank::main
                              ? is_correction && step.command == "cancel"
                              : (step.command == "undo" && printed.size() > 1) ||
                                    step.has("--reason") || step.command == "cancel";
    if (step.rank != Suggestion::Rank::unlisted && !(can_restart && is_minor && !printed.empty()) &&
        printed.size() < limit) {
      printed.push_back(step);
    }
  }
  return printed;
}

}  // namespace runbook
