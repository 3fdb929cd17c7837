#pragma once
// Makes the plan of a new run or of a resume. The project's store is only read: the recipe runs
// against a copy in memory, with a temporary directory in place of the run's directory.

#include <functional>
#include <string>

#include "engine/check/checker.h"
#include "engine/module/module_list.h"
#include "engine/plan/plan.h"
#include "engine/session/run_options.h"

namespace runbook {

struct PlanRequest {
  Clock& clock;
  Store& store;  ///< of the project; an empty one if the project has none yet
  const ModuleList& modules;
  RunOptions options;  ///< with `run`, the plan is that of a resume
  bool forks = false;  ///< --fork
  /// Receives the path of each step that begins. May be empty.
  std::function<void(const std::string& step)> on_step{};
  Checker::Annotations annotations{};  ///< if empty, the plan has no `may_also_run`
};

/// Returns the plan. An error that would keep the run from starting is its `failure`. Throws
/// Error(run_locked) for a resume of a run that is executing, and as the store does.
Plan make_plan(PlanRequest request);

}  // namespace runbook
