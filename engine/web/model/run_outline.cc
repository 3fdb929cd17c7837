#include "engine/web/model/run_outline.h"

#include <filesystem>
#include <mutex>
#include <set>
#include <string_view>
#include <system_error>

#include "engine/base/path.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/first_event.h"
#include "engine/journal/loops/loop_progress.h"
#include "engine/session/run_search.h"

namespace runbook::web {

namespace {

constexpr std::size_t kExaminedSuccesses = 50;
constexpr Sequence kLongestExaminedRun = 50'000;

RecipeOutline steps_and_loops(const RunState& state) {
  const LoopsByPath loops = loop_progress(state);
  RecipeOutline outline;
  std::set<std::string_view> listed;
  for (const StepState& step : state.steps) {
    std::string_view outermost = step.path;
    for (auto path = parent_path(step.path); !path.empty(); path = parent_path(path)) {
      outermost = loops.contains(path) ? path : outermost;
    }
    if (has_result(step.state) && !is_ending(step.path) && listed.insert(outermost).second) {
      outline.steps.push_back({std::string(outermost)});
    }
  }
  return outline;
}

}  // namespace

RunOutline run_outline(const Site& site, Store& store, const RunRow& row, const RunState& state) {
  if (!expects_more_steps(state) && !state.cancel) {  // a cancel's page needs has_finally
    return {};
  }
  const RunPlace place = place_of(site.project, store, row);
  if (std::error_code unreadable; std::filesystem::exists(place.recipe, unreadable)) {
    const std::lock_guard lock(site.lua);
    return {site.outline(place)};
  }
  if (state.cancel) {
    return {};
  }
  const RunFilter filter{.states = states_of({RunPhase::ok}),
                         .file_name = std::filesystem::path(state.created.recipe).filename(),
                         .limit = kExaminedSuccesses};
  for (const RunRow& other : store.select_runs(filter)) {
    if (other.recipe != state.created.recipe || other.head > kLongestExaminedRun ||
        read_first_event(store, other.id)["profile"] != state.created.profile) {
      continue;
    }
    if (const auto last = read_intact_run_state(store, other.id)) {
      return {steps_and_loops(*last), other.id};
    }
  }
  return {};
}

}  // namespace runbook::web
