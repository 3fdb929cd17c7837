#pragma once
// Shows what a resume keeps and what it repeats. It follows from the journal; no Lua runs.

#include "engine/web/model/live_run.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

Html resume_preview(const RunView& run);

}  // namespace runbook::web
