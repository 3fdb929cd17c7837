#pragma once
// Rejects a session whose recipe has a mistake, and caches a clean result in the state directory.

#include "engine/cli/shared/command.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Sets RunOptions::check_recipe. Installed recipes are skipped, and a dry run writes no cache.
/// `context` must outlive the options.
void enable_run_check(RunOptions& options, const Context& context);

}  // namespace runbook
