#pragma once
// Lets a terminal continue a resume that was rejected for a changed parameter.

#include "engine/cli/shared/command.h"
#include "engine/journal/run_observer.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Returns whether the question replaces the session's report.
bool can_ask_about_parameters(const Context& context, const RunReport& report);
/// Returns true if the run is to be resumed with `options`, which then have the answer.
bool ask_about_changed_parameters(Context& context, const RunReport& report, RunOptions& options);

}  // namespace runbook
