#pragma once
// Compares a local chart's charts/ directory with its Chart.yaml and Chart.lock. Helm only checks
// that a dependency of each name exists, even with --dependency-update.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "engine/module/module.h"

namespace runbook::helm {

/// Throws Error(Code::helm_chart) if helm would deploy a version that the chart does not specify.
Task<void> reject_outdated_dependencies(Call& call);

/// Returns the `dependencies` in a chart's Chart.yaml or Chart.lock, or in the requirements file of
/// an older chart. `extension` is ".yaml" or ".lock". Throws Error(Code::yaml_invalid).
std::vector<Json> declared_dependencies(const std::filesystem::path& chart,
                                        const std::string& extension);

/// Returns the names of a dependency's archives and directory in charts/, by version. Throws
/// Error(Code::yaml_invalid).
std::map<std::string, std::string> copies_of_dependency(const std::filesystem::path& chart,
                                                        const std::string& name);

}  // namespace runbook::helm
