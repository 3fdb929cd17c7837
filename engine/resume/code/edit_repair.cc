// The part of step_comparison.h that chooses the steps to repeat.

#include <algorithm>
#include <string_view>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/fold.h"
#include "engine/journal/records/edited_values.h"
#include "engine/resume/code/step_comparison.h"

namespace runbook {

RunState with_outdated_steps(const RunState& state, const std::set<std::string>& paths,
                             const std::string& name) {
  RunState outdated = state;
  const std::set<std::string_view> selected(paths.begin(), paths.end());
  for (const StepState& step : state.steps) {
    if (step.state == State::ok ? is_under_any(step.path, selected) : paths.contains(step.path)) {
      Event event;
      event.sequence = outdated.last + 1;
      event.step = step.path;
      event.payload = records::kEditedValues.event({.found = event.sequence, .names = {name}});
      apply(outdated, std::move(event));
    }
  }
  return outdated;
}

std::set<std::string> StepComparison::with_result_users(std::set<std::string> paths) {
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
  return paths;
}

}  // namespace runbook
