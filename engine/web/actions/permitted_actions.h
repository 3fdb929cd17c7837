#pragma once
// Which actions a user may take, and which ones the state of a run permits.

#include <string>

#include "engine/base/error.h"
#include "engine/web/http/access.h"
#include "engine/web/model/resume_needs.h"

namespace runbook::web {

/// Returns true for approve, deny and answer.
bool is_answer_action(const std::string& action);
/// Rejects an unknown action, and one that the user may not take.
void require_permission(const User& user, const std::string& action);
/// Returns why the user may not answer the question; empty if they may.
std::string answer_restriction(const User& user, Store& store, const std::string& step,
                               const Question& question);
/// Returns the error for a form whose `subject`, such as "the run", has changed.
Error stale_form_error(const std::string& subject);
bool can_be_resumed(const RunView& run);
/// Returns whether the run has stopped only to wait for answers.
bool stopped_for_answers(const RunView& run);
/// Returns whether the user's answer may also resume the run on the server.
bool may_continue_after_answer(const User& user, const ResumeNeeds& needs);

}  // namespace runbook::web
