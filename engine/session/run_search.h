#pragma once
// Finds runs by state and recipe without reading all runs of the store.

#include <filesystem>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/journal/events/event.h"
#include "engine/recipe/project.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns the phases as values for RunFilter::states.
std::vector<int> states_of(std::initializer_list<RunPhase> phases);
/// Returns the states of runs that have ended permanently: ok, cancelled and undone.
std::vector<int> finished_states();
/// Returns all other states.
std::vector<int> unfinished_states();

/// The runs of one recipe. The project and the store must outlive it.
class RecipeRuns {
 public:
  /// `recipe` is absolute, or relative to the project's root.
  RecipeRuns(const Project& project, Store& store, std::filesystem::path recipe);

  /// Narrows a filter to the runs that may be of the recipe. contains() decides.
  RunFilter narrowed(RunFilter filter) const;
  /// Returns is_run_of() for the run. Throws Error(journal_corrupt).
  bool contains(const RunRow& run);
  /// Returns the newest selected run of the recipe. Throws Error(journal_corrupt).
  std::optional<RunRow> newest(RunFilter filter);

 private:
  const Project& project_;
  Store& store_;
  std::filesystem::path recipe_;
  std::map<std::string, bool> is_same_recipe_;  ///< by RunRow::recipe
};

}  // namespace runbook
