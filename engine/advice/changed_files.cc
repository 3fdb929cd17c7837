#include "engine/advice/changed_files.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>

#include "engine/advice/after_failure.h"
#include "engine/advice/input_answers.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/step_titles.h"

namespace runbook {
namespace {

const StepState* item_around(const RunState& state, const StepState* step) {
  while (step != nullptr && step->kind != Kind::item) {
    step = enclosing_step(state, *step);
  }
  return step;
}

std::string key_in_path(const StepState& item) {
  return item.path.substr(item.path.rfind('/') + 1);
}

/// A file that is named after the failed item, such as req/api.cnf for sign/api, does not concern
/// the other items. Returns the item of `user` if it has that key too, and otherwise null.
const StepState* item_with_own_file(const RunState& state, const StepState& user,
                                    const std::filesystem::path& file) {
  const StepState* item = item_around(state, &user);
  const StepState* failed = item_around(state, failed_step(state));
  if (item == nullptr || failed == nullptr || key_in_path(*item) != key_in_path(*failed)) {
    return nullptr;
  }
  const std::filesystem::path key = key_in_path(*item);
  const bool has_item_between = std::ranges::any_of(state.steps, [&](const StepState& step) {
    return step.index > item->index && step.index < failed->index && key == key_in_path(step);
  });
  const bool has_key = file.stem() == key || std::find(file.begin(), file.end(), key) != file.end();
  return has_key && !has_item_between ? item : nullptr;
}

std::vector<NextStep> steps_for_changed_argument(const RunState& state, const std::string& run) {
  const StepState* first = nullptr;
  std::string file;
  const auto changes = records::kChangedArgument.all(state);
  for (const auto& entry : changes) {
    const StepState* step = state.find_step(entry.scope);
    if (step != nullptr && (first == nullptr || step->index < first->index)) {
      first = step;
      file = entry.value == "." ? "the project directory" : one_line(entry.value);
    }
  }
  if (first == nullptr || !state.open_calls.empty()) {
    return {};
  }
  if (const StepState* item = item_with_own_file(state, *first, file);
      item != nullptr && changes.size() == 1) {
    return {rerun_suggestion(state, run, {item->path},
                             fmt::format("if {} reads {}, which has changed; keeps all other steps",
                                         shown_step(state, item->path), file))};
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
