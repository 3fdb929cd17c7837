#include "engine/session/run_search.h"

#include <filesystem>
#include <initializer_list>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/store/run_cursor.h"

namespace runbook {

std::vector<int> states_of(std::initializer_list<RunPhase> phases) {
  std::vector<int> states;
  for (const RunPhase phase : phases) {
    states.push_back(static_cast<int>(phase));
  }
  return states;
}

std::vector<int> finished_states() {
  return states_of({RunPhase::cancelled, RunPhase::ok, RunPhase::undone});
}

std::vector<int> unfinished_states() {
  return states_of({RunPhase::running, RunPhase::interrupted, RunPhase::waiting, RunPhase::failed,
                    RunPhase::unknown});
}

RecipeRuns::RecipeRuns(const Project& project, Store& store, std::filesystem::path recipe)
    : project_(project), store_(store), recipe_(std::move(recipe)) {}

RunFilter RecipeRuns::narrowed(RunFilter filter) const {
  const std::filesystem::path file = recipe_of_name(project_.root, recipe_);
  std::error_code unreadable;
  const std::filesystem::path target = std::filesystem::weakly_canonical(file, unreadable);
  filter.file_name = (unreadable ? file : target).filename().string();
  return filter;
}

bool RecipeRuns::contains(const RunRow& run) {
  if (shares_state(project_)) {  // the answer then depends on the root in the run's journal
    return is_run_of(project_, store_, run, recipe_);
  }
  auto known = is_same_recipe_.find(run.recipe);
  if (known == is_same_recipe_.end()) {
    known = is_same_recipe_.emplace(run.recipe, is_run_of(project_, store_, run, recipe_)).first;
  }
  return known->second;
}

std::optional<RunRow> RecipeRuns::newest(RunFilter filter) {
  return find_newest_run(store_, narrowed(std::move(filter)),
                         [this](const RunRow& run) { return contains(run); });
}

}  // namespace runbook
