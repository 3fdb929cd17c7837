// The part of step_comparison.h that chooses the steps to repeat.

#include <algorithm>
#include <string_view>
#include <utility>

#include "engine/advice/gate_evidence.h"
#include "engine/advice/input_answers.h"
#include "engine/advice/outdated_work.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/path.h"
#include "engine/journal/fold.h"
#include "engine/journal/records/edited_values.h"
#include "engine/resume/code/step_comparison.h"

namespace runbook {

RunState with_outdated_steps(const RunState& state, const std::set<std::string>& paths) {
  RunState outdated = state;
  const std::set<std::string_view> selected(paths.begin(), paths.end());
  for (const StepState& step : state.steps) {
    if (step.state == State::ok ? is_under_any(step.path, selected) : paths.contains(step.path)) {
      Event event;
      event.sequence = outdated.last + 1;
      event.step = step.path;
      event.payload = records::kEditedValues.event({.found = event.sequence, .names = {""}});
      apply(outdated, std::move(event));
    }
  }
  return outdated;
}

EditRepair StepComparison::repair(std::set<std::string> paths) {
  for (EvaluatedRecipe& recipe : current_recipes()) {
    if (std::ranges::none_of(recipe.wanted,
                             [&](const std::string& path) { return paths.contains(path); })) {
      continue;
    }
    const Evaluation now = evaluate_recipe(context_, recipe);
    recipe.current = &now;
    recipe.changes_result = [&](const std::string& path, ValueGraph::Id snapshot) {
      if (now.snapshots.contains(path) &&
          !context_.graph.compare(now.snapshots.at(path), snapshot).empty()) {
        paths.insert(path);
      }
      return paths.contains(path);
    };
    evaluate_recipe(context_, recipe);
  }
  const std::set<std::string> users = paths;
  const RunState outdated = with_outdated_steps(state_, paths);
  const auto rerun_paths = [&] {
    CommandLine::Options options = options_to_rerun(outdated, {paths.begin(), paths.end()});
    std::erase_if(options, [](const auto& option) { return option.flag != "--rerun"; });
    return options;
  };
  const auto reads = reads_for_gates(state_, restarted_steps(state_, rerun_paths()));
  paths.insert(reads.begin(), reads.end());
  CommandLine::Options reruns = rerun_paths();
  const OutdatedSteps work(outdated);
  if (work.has_consumers()) {  // otherwise they are the finished items of a corrected list
    const std::set<std::string_view> repeated(paths.begin(), paths.end());
    for (const StepState* step : work.later()) {
      if (!is_under_any(step->path, repeated)) {
        paths.insert(step->path);
      }
    }
  }
  return {std::move(reruns), correction_list(outdated), users, rerun_paths()};
}

}  // namespace runbook
