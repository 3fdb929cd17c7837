#include "modules/terraform/apply_intent.h"

namespace runbook::terraform {

Json result_of(const Json& intent) {
  return {{"add", intent.at("add")},
          {"change", intent.at("change")},
          {"destroy", intent.at("destroy")},
          {"plan", intent.at("plan")},
          {"left", intent.value("left", Json())}};
}

std::optional<SavedPlan> applied_plan(Call& call, const Json& intent) {
  const Json& id = intent.at("applied");
  return id.is_null() ? std::nullopt : find_plan(call, id.get<std::string>());
}

Json planned_warnings(Call& call, const Json& intent) {
  const std::optional<SavedPlan> asked = find_plan(call, intent.at("plan").get<std::string>());
  const Json shown = asked ? asked->shown() : Json::object();
  return {{"failed_checks", shown.value("failed_checks", Json::array())},
          {"warnings", shown.value("warnings", Json::array())}};
}

void forget_plans(Call& call, const Json& intent) {
  const std::optional<SavedPlan> asked = find_plan(call, intent.at("plan").get<std::string>());
  for (const SavedPlan& plan : saved_plans(call)) {
    if (asked && plan.about.at("workspace") == asked->about.at("workspace") &&
        (plan.id() == asked->id() || !plan.end().empty())) {
      plan.remove_files();
    }
  }
}

}  // namespace runbook::terraform
