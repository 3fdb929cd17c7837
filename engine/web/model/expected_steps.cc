#include "engine/web/model/expected_steps.h"

#include <filesystem>
#include <set>
#include <string_view>

#include "engine/base/path.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/first_event.h"
#include "engine/journal/loops/loop_progress.h"
#include "engine/session/run_search.h"

namespace runbook::web {

namespace {

constexpr std::size_t kExaminedSuccesses = 50;
constexpr Sequence kLongestExaminedRun = 50'000;

std::vector<ExpectedSteps::Step> steps_and_loops(const RunState& state) {
  const LoopsByPath loops = loop_progress(state);
  std::vector<ExpectedSteps::Step> steps;
  std::set<std::string_view> listed;
  for (const StepState& step : state.steps) {
    std::string_view outermost = step.path;
    for (auto path = parent_path(step.path); !path.empty(); path = parent_path(path)) {
      outermost = loops.contains(path) ? path : outermost;
    }
    if (has_result(step.state) && !is_ending(step.path) && listed.insert(outermost).second) {
      steps.push_back(
          {std::string(outermost), loops.contains(outermost) ? loops.at(outermost).started : 0});
    }
  }
  return steps;
}

}  // namespace

ExpectedSteps expected_steps(Store& store, const RunState& state) {
  const RunFilter filter{.states = states_of({RunPhase::ok}),
                         .file_name = std::filesystem::path(state.created.recipe).filename(),
                         .limit = kExaminedSuccesses};
  for (const RunRow& row : store.select_runs(filter)) {
    if (row.recipe != state.created.recipe || row.head > kLongestExaminedRun ||
        read_first_event(store, row.id)["profile"] != state.created.profile) {
      continue;
    }
    if (const auto last = read_intact_run_state(store, row.id)) {
      return {row.id, steps_and_loops(*last)};
    }
  }
  return {};
}

}  // namespace runbook::web
