#include "engine/resume/other_runs/later_runs.h"

#include <functional>
#include <utility>
#include <vector>

#include "engine/base/text/normal_form.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/side_effects.h"
#include "engine/session/run_search.h"
#include "engine/store/run_cursor.h"

namespace runbook {
namespace {

std::optional<RunRow> find_later_run(const Project& project, Store& store, const RunRow& run,
                                     std::vector<int> states,
                                     const std::function<bool(const RunRow&)>& counts) {
  RunPlace place = place_of(project, store, run);
  const Project own{.root = std::move(place.root), .state = project.state};
  RecipeRuns recipe(own, store, std::move(place.recipe));
  RunCursor cursor(store, recipe.narrowed({.states = std::move(states)}));
  for (const RunRow* other = cursor.next(); other != nullptr && other->created > run.created;
       other = cursor.next()) {
    const bool has_other_lock = !run.lock.empty() && !other->lock.empty() &&
                                shared_spelling(other->lock) != shared_spelling(run.lock);
    if (!has_other_lock && recipe.contains(*other) && counts(*other)) {
      return *other;
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<RunRow> find_later_success(const Project& project, Store& store, const RunRow& run) {
  return find_later_run(project, store, run, states_of({RunPhase::ok}),
                        [](const RunRow& /*other*/) { return true; });
}

std::optional<RunRow> find_later_changes(const Project& project, Store& store, const RunRow& run) {
  std::vector<int> states = unfinished_states();
  for (const int state : states_of({RunPhase::ok, RunPhase::cancelled})) {
    states.push_back(state);
  }
  return find_later_run(project, store, run, std::move(states), [&store](const RunRow& other) {
    const std::optional<RunState> state = read_intact_run_state(store, other.id);
    return !state || !remaining_effects(*state).empty();  // a damaged run may have some
  });
}

}  // namespace runbook
