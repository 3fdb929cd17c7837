#pragma once
// The parts of dialogs and pages that describe a run's next session, or why there is none.

#include <string>

#include "engine/web/http/access.h"
#include "engine/web/model/resume_needs.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

/// For Resume and Cancel: the warnings, the place of the session, and the secrets that it needs.
Html session_fields(const Site& site, const RunView& run, const ResumeNeeds& needs);
/// For Resume: the checkboxes that keep the last session's options, and that accept differences.
Html resume_choices(const RunView& run, const ResumeNeeds& needs);
/// For an answer or a mark: whether and where the run then continues.
Html continuation_fields(const Site& site, Store& store, const RunView& run, const User& user,
                         const StepState& step);
/// Explains why an answered run still waits. `refusal` is the error of its resume, if any.
Html why_not_resumed(const Site& site, Store& store, const RunView& run, const User& user,
                     const std::string& refusal);

/// Returns "Then resume the run" for a mark or skip of the step, or why that is not offered.
Html repair_continuation_fields(const Site& site, Store& store, const RunView& run,
                                const StepState& step);

}  // namespace runbook::web
