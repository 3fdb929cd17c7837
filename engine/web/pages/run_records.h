#pragma once
// The boxes that list what a run has recorded: outputs, attachments, decisions, sessions and more.

#include "engine/web/model/live_run.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

Html outputs_box(const RunView& run);
/// Omits the outputs of a finished run, which its page shows at the top.
Html record_boxes(const RunView& run);

}  // namespace runbook::web
