#pragma once
// Compares a local chart's charts/ directory with its Chart.yaml. An upgrade only checks that a
// dependency of each name exists, even with --dependency-update.

#include "engine/module/module.h"

namespace runbook::helm {

/// Returns a warning that names the dependencies with another version, or an empty string.
Task<std::string> outdated_dependency_warning(Call& call);

}  // namespace runbook::helm
