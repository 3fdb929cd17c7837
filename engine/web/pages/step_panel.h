#pragma once
// The details of one step: its log, result, calls and attempts.

#include "engine/web/http/access.h"
#include "engine/web/model/live_run.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

/// Fields: tab, attempt. The page fetches the log itself.
Html step_panel(const RunView& run, const User& user, const Fields& query, const StepState& step);

}  // namespace runbook::web
