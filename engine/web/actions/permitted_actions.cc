#include "engine/web/actions/permitted_actions.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "engine/journal/undo_order.h"
#include "engine/operator/instruction.h"
#include "engine/operator/permitted_actors.h"
#include "engine/store/shared_store.h"
#include "engine/web/http/message.h"

namespace runbook::web {

bool is_answer_action(const std::string& action) {
  return action == "approve" || action == "deny" || action == "answer";
}

void require_permission(const User& user, const std::string& action) {
  static constexpr std::array<std::string_view, 8> kOperatorActions = {
      "run", "plan", "resume", "plan-resume", "skip", "mark", "stop", "cancel"};
  if (user.is_unlisted) {
    reject(403, user.name + " is neither an approver nor an operator",
           "ask someone who is listed in runbook serve --approvers or --operators");
  }
  if (!user.may_answer) {
    reject(403, "the server is read-only", "use the command line");
  }
  if (is_answer_action(action)) {
    return;
  }
  if (std::ranges::count(kOperatorActions, action) == 0) {
    reject(400, "there is no such action");
  }
  if (!user.may_operate) {
    reject(403, user.name + " is not an operator",
           "ask someone who is listed in runbook serve --operators");
  }
}

std::string answer_restriction(const User& user, Store& store, const std::string& step,
                               const Question& question) {
  if (!user.may_answer) {
    return user.is_unlisted ? "Only approvers and operators can answer."
                            : "This server is read-only.";
  }
  Instruction answer;
  answer.actor = user.name + "@web";
  answer.groups = user.groups;
  answer.is_web_user = user.is_proxied;
  if (store.shared() != nullptr) {
    answer.roles = store.shared()->roles();
  }
  try {
    check_actor(answer, step, question.asked.by);
    return {};
  } catch (const Error& error) {
    return error.message + ".";
  }
}

Error stale_form_error(const std::string& subject) {
  return {Code::run_changed, subject + " has changed since this form was opened",
          "nothing was changed; close the form and open it again"};
}

bool can_be_resumed(const RunView& run) {
  return !run.driven && !is_being_undone(run.state) && run.facts.lost_events.empty();
}

bool stopped_for_answers(const RunView& run) {
  return !run.driven && run.report.state == "waiting" && !undo_has_begun(run.state);
}

bool may_continue_after_answer(const User& user, const ResumeNeeds& needs) {
  return needs.obstacles.empty() && (needs.is_servers_run || user.may_operate);
}

}  // namespace runbook::web
