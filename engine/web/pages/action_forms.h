#pragma once
// The dialogs that confirm an action on a run. A dialog is not live: it shows the run as of the
// event that it submits as `head`.

#include <cstddef>
#include <string>

#include "engine/web/http/access.h"
#include "engine/web/model/live_run.h"
#include "engine/web/pages/html.h"

namespace runbook::web {

/// The number of open questions that a run's page shows above its steps.
inline constexpr std::size_t kShownQuestions = 50;

/// Fields: action, step.
Html action_form(const Site& site, Store& store, const RunView& run, const User& user,
                 const Fields& query);

/// Returns a button that opens such a dialog. `step` may be null.
Html action_button(const RunView& run, const StepState* step, const char* action, const char* label,
                   const char* style = "");
/// Returns the label of the button for approve, deny or answer.
const char* answer_label(const StepState& step, const std::string& action);
/// Returns Skip and Mark, if they apply.
Html repair_buttons(const RunView& run, const User& user, const StepState& step);
/// Returns the text and the values of a question, without truncation.
Html question_content(const RunView& run, const Question& question);
/// Returns that content with the earlier decisions, and the work that follows the question.
Html question_review(const RunView& run, const StepState& step, const Question& question);
/// Returns the step's calls that have no recorded outcome.
Html open_calls_html(const RunView& run, const StepState& step);
/// Returns a notice for each request that can still take effect without the run.
Html open_requests_html(const RunView& run);

}  // namespace runbook::web
