// Waits for what the cluster does by itself.

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <map>

#include "modules/content_check.h"
#include "modules/declaration.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/waiting.h"
#include "modules/kubectl/workload.h"
#include "modules/kubectl/workload_history.h"

namespace runbook::kubectl {

namespace {

/// object, or kind and selector: what kubectl get is asked, and how people call it.
Goal object_goal(const Call& call) {
  if (call.has("object")) {
    const std::string object = object_of(call);
    return {.aim = object, .kind = kind_of(object), .words = {object}};
  }
  if (!call.has("kind") || !call.has("selector")) {
    refuse(Code::option_missing, "kubectl wait: no objects are specified",
           "set object = \"deployment/web\", or kind = \"pods\" and selector = \"app=web\"");
  }
  const std::string kind = call.text("kind");
  refuse_option_like("kind", kind);
  return {.aim = fmt::format("{} with {}", kind, call.text("selector")),
          .kind = kind,
          .words = {kind, "--selector=" + call.text("selector")}};
}

Goal goal_of(const Call& call) {
  Goal goal = object_goal(call);
  if (call.flag("all_namespaces")) {  // without it, those of the namespace of the context
    goal.words.emplace_back("--all-namespaces");
  }
  return goal;
}

std::string value_text_of(const Json& value) {
  if (value.is_string()) {
    return value.get<std::string>();
  }
  if (value.is_number() || value.is_boolean()) {
    return value.dump();
  }
  refuse(Code::option_invalid, "value: must be a string, a number or a boolean");
}

/// What is there instead is said all the while, and what came is recorded.
void refuse_hidden_values(std::string kinds) {
  std::ranges::transform(kinds, kinds.begin(), [](unsigned char letter) {
    return static_cast<char>(std::tolower(letter));
  });
  for (std::string_view rest = kinds; !rest.empty();) {
    const std::string_view kind = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(kind.size() + 1, rest.size()));
    const std::string_view bare = kind.substr(0, kind.find('.'));
    for (const char* hidden : {"secret", "secrets", "configmap", "configmaps", "cm"}) {
      if (bare == hidden) {
        refuse(Code::option_invalid,
               fmt::format("kubectl wait: jsonpath would expose the values of {}", kind),
               "use wait_until with kubectl.get, which redacts the values and can store a value as "
               "a secret");
      }
    }
  }
}

void add_path(const Call& call, Goal& goal) {
  refuse_hidden_values(goal.kind);
  JsonPath path{.expression = call.text("jsonpath")};
  goal.aim += fmt::format(" to have {}", path.expression);
  if (call.has("value")) {
    path.value = value_text_of(call.options().at("value"));
    goal.aim += fmt::format(" = {}", *path.value);
  }
  goal.path = std::move(path);
}

void add_condition(const Call& call, Goal& goal) {
  const Condition wanted = condition_from(call.text("condition"));
  goal.aim += " to be " + call.text("condition");
  goal.look = [wanted](const Json& object) { return condition_of(object, wanted); };
}

Json found_ones(const Json& objects) {
  Json list = Json::array();
  for (const Json& object : objects) {
    Json identity = identity_of(object);
    if (object.contains("value")) {
      identity["value"] = object.at("value");
    }
    list.push_back(std::move(identity));
  }
  return list;
}

/// The checks of a wait's workloads by their IDs; nullopt for one that the run has not deployed.
using ContentChecks = std::map<std::string, std::optional<tool::ContentCheck>>;

void require_own_content(Call& call, const Json& object, ContentChecks& checks) {
  if (!has_rollouts(kind_name_of(object))) {
    return;
  }
  const std::string id = live_object_id(call, object);
  const auto [entry, is_new] = checks.try_emplace(id);
  std::optional<tool::ContentCheck>& check = entry->second;
  if (is_new && has_deployed(call, object)) {
    check.emplace(call, id);
  }
  if (check) {
    check->require(workload_content(object), Code::kubernetes_conflict,
                   kind_name_of(object) + "/" + text_at(object, "/metadata/name"),
                   rollout_command_text(call, "history", object));
  }
}

/// A wait that gives up is a failed check, which the operator is not advised to skip.
Task<Json> wait_as_check(Call& call, Goal goal) {
  ContentChecks checks;
  goal.check = [&](const Json& object) { require_own_content(call, object, checks); };
  try {
    co_return co_await wait_for(call, std::move(goal));
  } catch (Error& error) {
    if (error.code == Code::kubernetes_not_ready || error.code == Code::kubernetes_will_not_heal ||
        error.code == Code::kubernetes_conflict) {
      error.detail["reads"] = true;
    }
    throw;
  }
}

Task<Json> wait(Call& call) {
  const int ways = (call.has("condition") ? 1 : 0) + (call.has("jsonpath") ? 1 : 0) +
                   (call.flag("deleted") ? 1 : 0);
  if (ways != 1) {
    refuse(Code::option_missing,
           "kubectl wait: specify exactly one of condition, jsonpath and deleted = true",
           "condition = \"Available\"; jsonpath = \".status.phase\", value = \"Running\"");
  }
  Goal goal = goal_of(call);
  if (call.has("condition")) {
    add_condition(call, goal);
  } else if (call.has("jsonpath")) {
    add_path(call, goal);
  } else {
    goal.aim += " to be deleted";
    goal.is_absence = true;
  }
  const Json objects = co_await wait_as_check(call, std::move(goal));
  co_return found_ones(objects);
}

Task<Json> rollout_status(Call& call) {
  const std::string object = object_of(call);
  Goal goal{.aim = "the rollout of " + object,
            .kind = kind_of(object),
            .words = {object},
            .look = rollout_of};
  const Json objects = co_await wait_as_check(call, std::move(goal));
  const Json& found = objects.at(0);
  Json result = identity_of(found);
  result["generation"] = number_at(found, "/metadata/generation");
  result["replicas"] =
      number_at(found, "/status/replicas", number_at(found, "/status/currentNumberScheduled"));
  co_return result;
}

std::vector<Code> waiting_errors() {
  return with_errors({Code::kubernetes_not_ready, Code::kubernetes_will_not_heal,
                      Code::kubernetes_not_found, Code::kubernetes_type_unknown,
                      Code::kubernetes_conflict});
}

Function wait_function() {
  std::vector<Option> options = with_waiting(
      {positional({"object", Type::string, Required::no, "kind and name: \"deployment/web\""}),
       {"kind", Type::string, Required::no,
        "resource type, such as \"pods\"; requires the selector option"},
       kSelectorOption,
       {"condition", Type::string, Required::no, "\"Available\", \"Complete\", \"Ready=False\""},
       {"jsonpath", Type::string, Required::no, "\".status.readyReplicas\""},
       {"value", Type::data, Required::no,
        "expected value of the jsonpath expression; default: any non-empty value"},
       {"deleted", Type::boolean, Required::no, "wait until the objects are deleted"},
       kAllNamespacesOption});
  return {.name = "wait",
          .effect = Effect::read,
          .summary =
              "Waits for objects to meet a condition, to have a value at a JSONPath, or to be "
              "deleted. Reports progress while waiting, and fails early if a pod cannot recover.",
          .options = std::move(options),
          .returns = {"table[]", "empty if deleted = true is set",
                      object_fields(
                          {{"value", "string?",
                            "value of the jsonpath expression, if the jsonpath option is set"}})},
          .errors = waiting_errors(),
          .run = wait};
}

Function rollout_status_function() {
  return {
      .name = "rollout_status",
      .effect = Effect::read,
      .summary =
          "Waits for the rollout of a Deployment, StatefulSet or DaemonSet to complete, and "
          "reports its progress.",
      .options = with_waiting({kObjectOption}),
      .returns = table_with(object_fields({{"generation", "integer"}, {"replicas", "integer"}})),
      .errors = waiting_errors(),
      .run = rollout_status};
}

}  // namespace

std::vector<Function> wait_functions() {
  return {wait_function(), rollout_status_function()};
}

}  // namespace runbook::kubectl
