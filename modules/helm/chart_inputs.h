#pragma once
// The files of a local chart that affect its rendering.

#include <filesystem>
#include <vector>

#include "engine/base/json.h"

namespace runbook::helm {

/// An InputExpansion. A chart's directory often has other files too, such as the values of each
/// environment. Those count only if the chart uses `.Files`. Helm follows links to directories,
/// so their targets are inputs too.
std::vector<std::filesystem::path> chart_inputs(const std::filesystem::path& root,
                                                const std::filesystem::path& chart,
                                                const Json& options);

}  // namespace runbook::helm
