#pragma once
// Finds the later runs of a recipe whose changes an older run could overwrite. A run with another
// lock changes another system, so it does not count.

#include <optional>

#include "engine/recipe/project.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns the newest one that has succeeded.
std::optional<RunRow> find_later_success(const Project& project, Store& store, const RunRow& run);
/// Returns the newest one, finished or not, that has side effects and was not undone.
std::optional<RunRow> find_later_changes(const Project& project, Store& store, const RunRow& run);

}  // namespace runbook
