#pragma once
// Checks a recipe at the start of a session, and caches the result in the state directory.

#include <string_view>

#include "engine/module/module_list.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Follows the name of a recipe that has neither a header nor an edition from runbook.yaml.
inline constexpr std::string_view kMissingHeaderNote =
    "has no header, so it uses edition 1, with fewer safety checks. Start it with: recipe { "
    "edition = 3 }";

/// Extends RunOptions::check_recipe. Installed recipes are skipped, and a dry run writes no cache.
void enable_run_check(RunOptions& options, const ModuleList& modules);

}  // namespace runbook
