#pragma once
// The step tree and its timeline. Large loops are abridged, so the page stays small for any run.

#include "engine/web/model/live_run.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

/// Fields: filter; nINDEX, the number of children that a node shows (0 collapses it).
Html step_rows(const RunView& run, const Fields& query, const StepState* selected);
/// Returns the step that the field `step` names, or else the most urgent one; null if there is
/// none.
const StepState* selected_step(const RunView& run, const Fields& query);

}  // namespace runbook::web
