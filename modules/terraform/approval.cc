#include "modules/terraform/approval.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "engine/base/command_text.h"
#include "engine/base/fs/file.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/step/masked_diff.h"
#include "modules/terraform/plan_changes.h"
#include "modules/terraform/preview.h"
#include "modules/terraform/state_file.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

constexpr std::size_t kRecordedDiffBytes = std::size_t{64} << 10U;  // README.md states this limit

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

/// Returns a field of the plan's change of this resource; empty if there is none.
std::string change_field(const SavedPlan& plan, const std::string& address, const char* field) {
  for (const Json& change : plan.shown().at("changes")) {
    if (change.at("address") == address) {
      return string_field(change, field);
    }
  }
  return {};
}

/// A failed apply may not have reached the resource.
bool may_have_created(const SavedPlan& plan, const std::string& address) {
  const std::string action = change_field(plan, address, "action");
  const std::filesystem::path record = plan.created_file();
  return (action == "create" || action == "replace") && !plan.end().empty() &&
         (!std::filesystem::exists(record) ||
          parse_json(read_file(record), record.string()).contains(address));
}

[[noreturn]] void reject_other_workspace(const SavedPlan& plan) {
  const std::string step = shell_word(plan.step());
  refuse(
      Code::option_invalid,
      fmt::format("the plan {} was created for a different directory, backend or workspace",
                  plan.id()),
      fmt::format("if the project was moved or copied, plan again (earlier approvals are kept): "
                  "{}\nto plan again and review the new plan at its approval gate: {}\nif the "
                  "project was not moved or copied, call apply on the workspace that made the plan",
                  command_text("resume", {"@last"}, "--rerun " + step),
                  command_text("rewind", {"@last"}, "--to " + step)));
}

}  // namespace

bool replaces_unfinished(Call& call, const SavedPlan& plan, const std::string& address) {
  if (change_field(plan, address, "reason") != "tainted") {
    return false;
  }
  std::optional<SavedPlan> creator;
  for (SavedPlan& other : saved_plans(call)) {
    if (may_have_created(other, address) &&
        other.about.at("workspace") == plan.about.at("workspace") &&
        (!creator || creator->shown().at("at") < other.shown().at("at"))) {
      creator = std::move(other);
    }
  }
  // The option `env` can select another state for the same workspace key.
  return creator && creator->end() != "0" &&
         is_at_least(plan.about.at("before"), creator->about.at("before"));
}

void refuse_losses(Call& call, const SavedPlan& plan, std::vector<std::string> lost) {
  const auto named = call.options().value("may_lose", std::vector<std::string>());
  std::erase_if(lost, [&](const std::string& address) {
    return is_named(named, address) || replaces_unfinished(call, plan, address);
  });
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
    reject_plan(
        Code::terraform_unapproved,
        fmt::format(
            "the approval by {} is older than the plan, and the plan has destructive changes to {}",
            approved.value("by", "an unknown user"), losses_text(plan.shown(), lost)),
        plan);
  }
}

void refuse_losses(Call& call, const SavedPlan& plan) {
  refuse_losses(call, plan, plan.shown().at("lost").get<std::vector<std::string>>());
}

Error needs_new_plan(Error error, const SavedPlan& plan) {
  const std::string step = plan.step();
  error.hint = fmt::format("plan again: {}, then runbook resume",
                           command_text("rewind", {"@last"}, "--to " + shell_word(step)));
  return error.with_repair({.step = step, .rewinds = true, .meaning = "lets the run plan again"});
}

void reject_plan(Code code, std::string message, const SavedPlan& plan) {
  throw needs_new_plan(Error(code, std::move(message)).with_effect(EffectDone::none), plan);
}

SavedPlan get_plan(Call& call) {
  const std::string id = call.text("plan");
  const auto plan = find_plan(call, id);
  if (!plan) {
    refuse(Code::terraform_plan_gone, fmt::format("this run has no saved plan {}", id));
  }
  if (plan->end() == "0") {
    reject_plan(Code::terraform_plan_gone, fmt::format("the plan {} has already been applied", id),
                *plan);
  }
  if (plan->about.at("workspace") != workspace_key(call)) {
    reject_other_workspace(*plan);
  }
  return *plan;
}

Json diffs_for_approval(Call& call, const Json& plan) {
  const Redactor no_secrets;
  const SecretVault* secrets = call.host().secrets;
  std::vector<Difference> differences = resource_differences(plan);
  // If not all fit, values that are overwritten matter more than new ones.
  std::stable_partition(differences.begin(), differences.end(),
                        [](const Difference& one) { return !one.before.empty(); });
  Json diffs = Json::object();
  std::size_t room = kRecordedDiffBytes;
  for (const Difference& difference : differences) {
    const auto lines =
        masked_diff(difference, secrets == nullptr ? no_secrets : secrets->redactor());
    const std::string text = fmt::format("{}", fmt::join(lines, "\n"));
    if (text.size() <= room) {
      room -= text.size();
      diffs[difference.name] = text;
    }
  }
  return {{"diffs", diffs}, {"omitted_diffs", differences.size() - diffs.size()}};
}

}  // namespace runbook::terraform
