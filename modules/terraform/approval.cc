#include "modules/terraform/approval.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/command_text.h"
#include "engine/base/shown_text.h"
#include "modules/terraform/plan_changes.h"

namespace runbook::terraform {

namespace {

/// "aws_db.main (replace), aws_eip.front (delete)"
std::string losses_text(const Json& shown, const std::vector<std::string>& lost) {
  std::string text;
  for (const Json& change : shown.at("changes")) {
    if (std::ranges::find(lost, change.at("address").get<std::string>()) != lost.end()) {
      const std::string note = change.value("note", "");
      text += fmt::format("{}{} ({}{}{})", text.empty() ? "" : ", ",
                          change.at("address").get<std::string>(),
                          change.at("action").get<std::string>(), note.empty() ? "" : ": ", note);
    }
  }
  return text;
}

}  // namespace

void refuse_losses(const Call& call, const SavedPlan& plan, std::vector<std::string> lost) {
  const auto named = call.options().value("may_lose", std::vector<std::string>());
  std::erase_if(lost, [&](const std::string& address) { return is_named(named, address); });
  if (lost.empty()) {
    return;
  }
  const Json approved = call.options().value("approved", Json::object());
  if (approved.value("plan", Json()) != plan.id()) {  // a gate of the recipe's own has no plan
    const std::string names = Json(lost).dump();      // in quotes as Lua has them
    refuse(
        Code::terraform_unapproved,
        fmt::format(
            "the plan has destructive changes to {}, and {}", losses_text(plan.shown(), lost),
            approved.empty() ? "it has not been approved" : "the approval is for a different plan"),
        fmt::format("request approval: infra:apply(infra:approve(planned)); or allow the changes: "
                    "may_lose = {{ {} }}",
                    names.substr(1, names.size() - 2)));
  }
  // Of a gate that was answered before the plan was made anew. Both as format_timestamp() writes.
  if (approved.value("at", "") < plan.shown().at("at").get<std::string>()) {
    refuse(
        Code::terraform_unapproved,
        fmt::format(
            "the approval by {} is older than the plan, and the plan has destructive changes to {}",
            approved.value("by", "an unknown user"), losses_text(plan.shown(), lost)),
        plan_again(plan));
  }
}

void refuse_losses(const Call& call, const SavedPlan& plan) {
  refuse_losses(call, plan, plan.shown().at("lost").get<std::vector<std::string>>());
}

std::string plan_again(const SavedPlan& plan) {
  const std::string call = plan.about.at("call");
  const std::string step = call.substr(std::min(call.find(' ') + 1, call.size()));
  return fmt::format("plan again: {}, then runbook resume",
                     command_text("rewind", {"@last"}, "--to " + shell_word(step)));
}

}  // namespace runbook::terraform
