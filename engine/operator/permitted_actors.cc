#include "engine/operator/permitted_actors.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/journal/next_session.h"
#include "engine/journal/waits/question_history.h"
#include "engine/journal/waits/self_approval.h"
#include "engine/session/answer_obstacles.h"

namespace runbook {

void check_actor(const Instruction& said, std::string_view step,
                 const std::vector<std::string>& by) {
  const std::string user = said.actor.substr(0, said.actor.rfind('@'));
  const auto is_role = [](const std::string& name) { return name.starts_with(kRolePrefix); };
  const auto is_meant = [&](const std::string& name) {
    if (is_role(name)) {
      return !said.is_web_user &&
             std::ranges::count(said.roles, name.substr(kRolePrefix.size())) > 0;
    }
    return name.starts_with('@') ? std::ranges::count(said.groups, name.substr(1)) > 0
                                 : name == user;
  };
  if (by.empty() || std::ranges::any_of(by, is_meant)) {
    return;
  }
  const std::string message =
      fmt::format("{} can only be answered by {}, not by {}", step, fmt::join(by, ", "), user);
  if (said.is_web_user || std::ranges::none_of(by, is_role)) {
    throw Error(Code::may_not_answer, message);
  }
  if (said.roles.empty()) {
    throw advised_error(
        Code::may_not_answer, message + ": a local store has no database roles",
        format_advice("add a user or \"@group\" to the option by and run: {}\nor move the project "
                      "to PostgreSQL: {}",
                      CommandLine{"resume", said.run},
                      CommandLine{.command = "store move", .options = {{"--to URL"}}}));
  }
  throw Error(Code::may_not_answer, fmt::format("{} (role {})", message, said.roles.front()),
              "ask someone who is named in the message, or connect as a member of that role: "
              "set RUNBOOK_STATE_USER");
}

void check_self_approval(const RunState& state, const Instruction& said, std::string_view step,
                         const Question& question) {
  const bool passes =
      said.kind == Instruction::Kind::approve || said.kind == Instruction::Kind::answer ||
      said.kind == Instruction::Kind::mark_done || said.kind == Instruction::Kind::skip;
  if (passes && is_self_approval(state, question.asked, said.actor)) {
    throw Error(
        Code::may_not_answer,
        fmt::format("{} needs a second person: {} started this run, and self_approval is false",
                    step, state.created.user),
        "ask another user to answer; you can still deny the request or cancel the run");
  }
}

void check_questions_below(const RunState& state, const Instruction& said,
                           const std::function<RecipeOutline()>& outline) {
  const bool passes =
      said.kind == Instruction::Kind::skip || said.kind == Instruction::Kind::mark_done;
  if (!passes || !outline || is_kept_on_resume(state, said.step)) {
    return;
  }
  for (const RecipeOutline::Step& step : restricted_questions_below(outline(), state, said.step)) {
    Question question;
    question.asked.self_approval = !step.excludes_starter;
    try {
      check_actor(said, step.path, step.approvers);
      check_self_approval(state, said, step.path, question);
    } catch (Error& error) {
      if (std::ranges::count(step.approvers, "…") > 0) {
        error.message = step.path + " has approvers that are known only when the run reaches it";
        error.hint = "let the step run, or move the question out of it";
      }
      error.message = fmt::format("{} contains a restricted question ({}): {}", said.step,
                                  step.site, error.message);
      throw;
    }
  }
}

void reject_self_approval_flags(const RunState& state, const RunOptions& options) {
  std::vector<std::string> steps = options.approve;
  for (const std::string& answer : options.answers) {
    steps.push_back(answer.substr(0, answer.rfind('.', answer.find('='))));
  }
  for (const std::string& step : steps) {
    const Question* question = latest_question(state, step);
    if (question != nullptr && (!question->answer || question->is_failed) &&
        !is_kept_on_resume(state, step)) {
      Instruction approval;
      approval.actor = actor_name();
      check_self_approval(state, approval, step, *question);
    }
  }
}

}  // namespace runbook
