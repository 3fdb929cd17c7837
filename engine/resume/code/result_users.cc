#include "engine/resume/code/result_users.h"

#include <algorithm>
#include <set>
#include <string>

#include "engine/advice/earlier_work.h"
#include "engine/advice/outdated_work.h"
#include "engine/advice/repetition_risks.h"
#include "engine/base/path.h"
#include "engine/journal/records/result_users.h"
#include "engine/resume/code/step_comparison.h"

namespace runbook {

void record_result_users(PreparedRun& run, const RunOptions& options) {
  const RunState& state = run.parts.journal.state();
  const OutdatedSteps work(state);
  if (!work.corrects_list() || !work.has_consumers()) {
    return;
  }
  std::set<std::string> outdated;
  for (const StepState* step : work.outdated()) {
    outdated.insert(step->path);
  }
  const std::set<std::string> users =
      StepComparison(run.parts, options, {}, run.inputs.values, {}).with_result_users(outdated);
  std::set<std::string> paths;
  for (const StepState* step : work.later()) {
    const auto acts = [&](const StepState& inner) {
      return is_under(inner.path, step->path) && work.history().may_have_effect(inner);
    };
    if (users.contains(step->path) && item_around(state, step) == nullptr &&
        std::ranges::none_of(state.steps, acts)) {
      paths.insert(step->path);
    }
  }
  for (const std::string& path : paths) {
    run.parts.journal.append(records::kResultUser.event(state.last + 1), path);
  }
}

}  // namespace runbook
