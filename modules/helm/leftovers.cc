#include "modules/helm/leftovers.h"

#include <fmt/format.h>

#include <algorithm>

#include "modules/helm/connection.h"
#include "modules/helm/hiding.h"
#include "modules/helm/record.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/words.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

using kubectl::text_at;

Json reference_to(const Json& object, const std::string& default_namespace) {
  const std::string space = text_at(object, "/metadata/namespace");
  return {{"apiVersion", text_at(object, "/apiVersion")},
          {"kind", text_at(object, "/kind")},
          {"metadata",
           {{"name", text_at(object, "/metadata/name")},
            {"namespace", space.empty() ? default_namespace : space}}}};
}

/// An object cannot exist once its CRD is gone.
bool reports_only_unknown_kinds(const std::string& err) {
  const std::vector<std::string> lines = kubectl::telling_lines(err);
  return !lines.empty() && std::ranges::all_of(lines, [](const std::string& line) {
    return line.find("no matches for kind") != std::string::npos ||
           line.find("ensure CRDs are installed") != std::string::npos;
  });
}

Task<Json> existing_objects(Call& call, Json references) {
  if (references.empty()) {
    co_return Json::array();
  }
  tool::Command command = kubectl::command_of(
      call, {.name = "get",
             .words = {"get", "--filename=-", "--ignore-not-found", "--output=json"},
             .is_namespaced = false});
  command.input = Json{{"apiVersion", "v1"}, {"kind", "List"}, {"items", references}}.dump();
  tool::expect_json(command);
  command.logged = tool::Logged::nothing;
  command.accepted = {0, 1};
  const tool::Output ran = co_await tool::run(call, kubectl::program(), std::move(command));
  if (ran.exit != 0 && !reports_only_unknown_kinds(ran.err)) {
    throw kubectl::program().diagnose({"kubectl get", "", ran.err, ran.exit});
  }
  if (ran.out.empty()) {
    co_return Json::array();
  }
  const Json found = tool::json_in(ran, "kubectl get");
  co_return found.contains("items") ? found.at("items") : Json::array({found});
}

}  // namespace

Json uninstall_inventory(Call& call, const Json& record) {
  const std::string space = call.text("namespace");
  Json inventory{{"objects", Json::array()}, {"hooks", Json::array()}};
  try {
    for (const Json& object : objects_of(record)) {
      if (text_at(object, "/metadata/annotations/helm.sh~1resource-policy") != "keep") {
        inventory["objects"].push_back(reference_to(object, space));
      }
    }
    for (const Json& hook : kubectl::at_path(record, "/hooks")) {
      if (runs_on(hook, "post-delete")) {
        for (const Json& object : objects_of(hook)) {
          inventory["hooks"].push_back(reference_to(object, space));
        }
      }
    }
  } catch (const Error& error) {
    RB_CHECK(error.code == Code::yaml_invalid);
    call.announce("note: cannot check for leftover objects: " + error.message);
  }
  return inventory;
}

Task<std::vector<std::string>> remaining_objects(Call& call, Json inventory) {
  std::vector<std::string> names;
  if (!call.flag("wait")) {
    co_return names;
  }
  const Json found = co_await existing_objects(call, kubectl::at_path(inventory, "/objects"));
  for (const Json& object : found) {
    if (text_at(object, "/metadata/annotations/meta.helm.sh~1release-name") ==
            call.text("release") &&
        text_at(object, "/metadata/annotations/helm.sh~1resource-policy") != "keep") {
      names.push_back(object_name(object));
    }
  }
  co_return names;
}

Task<std::vector<std::string>> unfinished_hooks(Call& call, Json inventory) {
  const Json found = co_await existing_objects(call, kubectl::at_path(inventory, "/hooks"));
  std::vector<std::string> names;
  for (const Json& object : found) {
    if (is_unfinished_job(object)) {
      names.push_back(object_name(object));
    }
  }
  co_return names;
}

Error remaining_error(const Call& call, const std::vector<std::string>& remaining) {
  return tool::with_prospect(
      Error(Code::helm_failed,
            fmt::format("helm uninstall removed the records of release {}, but these objects still "
                        "exist: {}",
                        call.text("release"), fmt::join(remaining, ", ")),
            fmt::format("check the finalizers: {} get {} --output=yaml; wait until the objects are "
                        "deleted, then runbook resume",
                        typed_kubectl(call, call.text("namespace")), remaining.front())),
      tool::Prospect::passes);
}

}  // namespace runbook::helm
