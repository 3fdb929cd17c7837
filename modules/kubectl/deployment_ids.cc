#include "modules/kubectl/deployment_ids.h"

#include <algorithm>

namespace runbook::kubectl {
namespace {

bool is_changed_workload(const Json& object) {
  const std::string& kind = string_field(object, "kind");
  if (kind != "deployment.apps" && kind != "statefulset.apps" && kind != "daemonset.apps") {
    return false;
  }
  return string_field(object, "outcome") != "unchanged" && object.value("changed", Json()) != false;
}

std::string workload_id(const Json& options, const Json& object) {
  return dump_json({"kubectl", options.value("context", Json()), string_field(object, "namespace"),
                    string_field(object, "kind"), string_field(object, "name")});
}

}  // namespace

bool has_changed_workload(const Json& outcomes) {
  return std::any_of(outcomes.begin(), outcomes.end(), is_changed_workload);
}

std::vector<std::string> deployed_ids(const Json& options, const Json& result) {
  std::vector<std::string> ids;
  const Json objects = result.is_array() ? result : Json::array({result});
  for (const Json& object : objects) {
    if (is_changed_workload(object) && options.value("dry_run", Json()) != true) {
      ids.push_back(workload_id(options, object));
    }
  }
  return ids;
}

std::vector<std::string> rolled_back_ids(const Json& options, const Json& result) {
  if (!result.contains("from") ||
      (result.at("from") == result.value("to", Json()) && !result.contains("fields"))) {
    return {};
  }
  return {workload_id(options, result)};
}

}  // namespace runbook::kubectl
