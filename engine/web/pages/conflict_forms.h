#pragma once
// The controls that answer replay conflicts and other stops. The answers are fields of the resume
// form.

#include "engine/journal/stops/open_conflicts.h"
#include "engine/web/model/live_run.h"
#include "engine/web/model/offered_answers.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

/// Returns a button for each answer, which opens the resume form with that answer selected.
Html conflict_buttons(const RunView& run, const StepState& step, const ReplayConflict& conflict);
/// Returns the details and the answers of the open conflicts. Only operators may see them.
Html conflict_fields(const Site& site, Store& store, const RunView& run, const Fields& query);
/// Returns the answers to any other stop; nothing if there are none.
Html answer_fields(const Site& site, const RunView& run, const OfferedAnswers& offered);

}  // namespace runbook::web
