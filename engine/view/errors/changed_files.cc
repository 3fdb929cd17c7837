#include "engine/view/errors/changed_files.h"

#include <fmt/core.h>

#include "engine/base/path.h"
#include "engine/base/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/step_titles.h"
#include "engine/journal/stops/input_answers.h"
#include "engine/view/errors/repeating_commands.h"

namespace runbook {
namespace {

std::vector<NextStep> steps_for_changed_argument(const RunState& state, const std::string& run) {
  const StepState* first = nullptr;
  std::string file;
  for (const auto& entry : records::kChangedArgument.all(state)) {
    const StepState* step = state.find_step(entry.scope);
    if (step != nullptr && (first == nullptr || step->index < first->index)) {
      first = step;
      file = entry.value == "." ? "the project directory" : one_line(entry.value);
    }
  }
  if (first == nullptr || !state.open_calls.empty()) {
    return {};
  }
  // The other items of a loop have probably named the same file.
  std::string target = first->path;
  for (const StepState* step = first; step != nullptr; step = enclosing_step(state, *step)) {
    if (step->kind == Kind::item) {
      target = parent_path(step->path);
    }
  }
  return {rewind_suggestion(state, run, target,
                            fmt::format("if {} reads {}, which has changed; then resume",
                                        shown_step(state, target), file))};
}

void add_or_move(std::vector<NextStep>& steps, const NextStep& step, bool is_first) {
  std::erase_if(steps, [&step](const NextStep& other) { return other.command == step.command; });
  steps.insert(is_first ? steps.begin() : steps.end(), step);
}

}  // namespace

void add_steps_for_changed_files(std::vector<NextStep>& steps, const RunState& state,
                                 const std::string& run) {
  const auto outdated = InputHistory(state).outdated_steps();
  if (outdated.empty()) {
    for (const NextStep& step : steps_for_changed_argument(state, run)) {
      add_or_move(steps, step, false);
    }
    return;
  }
  const ConflictAnswer answer = answers_for_changed_inputs(state).front();
  // This session has only warned, so the next one would not stop for a renamed item either.
  const bool is_safe = answer.is_recommended && !answer.is_flag();
  const NextStep step{
      conflict_command({}, answer, run, continue_command(state, run)),
      fmt::format("{} ({} has changed)", is_safe ? answer.shown_meaning() : answer.meaning,
                  one_line(outdated.begin()->first)),
      answer.repeats_calls};
  add_or_move(steps, step, answer.is_recommended);
}

}  // namespace runbook
