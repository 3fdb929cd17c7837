#pragma once
// The steps that were appended to a recipe after its run had succeeded.

#include <string>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/module/module_list.h"
#include "engine/recipe/project.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns the outermost steps that follow all executed ones, and that the run's stored recipe
/// lacks, with "…" for each computed part of a name. Returns none unless the run has succeeded.
std::vector<std::string> appended_steps(const Project& project, Store& store, const RunRow& row,
                                        const ModuleList& modules);

/// Returns the steps of --rerun that are not appended ones. Throws Error(step_not_found) for a name
/// that is a typo of an appended step.
std::vector<std::string> without_appended(const RunState& state, std::vector<std::string> reruns,
                                          const std::vector<std::string>& appended);

}  // namespace runbook
