#include "modules/helm/release_changes.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <sstream>
#include <utility>

#include "modules/declaration.h"
#include "modules/helm/hiding.h"
#include "modules/helm/record.h"
#include "modules/helm/varying_hooks.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/kinds.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

using kubectl::text_at;

Json recorded_values(const Json& record) {
  const Json values = kubectl::at_path(record, "/config");
  return values.is_null() ? Json::object() : values;
}

std::string revision_change(const UpgradePlan& plan) {
  if (plan.is_install || plan.deployed.is_null()) {
    return "installs " + chart_of(plan.planned);
  }
  if (chart_of(plan.deployed) != chart_of(plan.planned)) {
    return fmt::format("chart: {} -> {}", chart_of(plan.deployed), chart_of(plan.planned));
  }
  if (app_version_of(plan.deployed) != app_version_of(plan.planned)) {
    return "the chart's appVersion changes";
  }
  return recorded_values(plan.deployed) == recorded_values(plan.planned)
             ? ""
             : "the release's values change";
}

/// Returns their manifests by name. Install and test hooks often have random content, and an
/// upgrade has no use for them.
std::map<std::string, std::string> hooks_after_install(const Json& record,
                                                       const std::set<std::string>& ignored) {
  constexpr std::array<const char*, 6> kEvents{"pre-upgrade",   "post-upgrade", "pre-rollback",
                                               "post-rollback", "pre-delete",   "post-delete"};
  std::map<std::string, std::string> hooks;
  for (const Json& hook : kubectl::at_path(record, "/hooks")) {
    if (!ignored.contains(text_at(hook, "/path")) &&
        std::ranges::any_of(kEvents, [&hook](const char* event) { return runs_on(hook, event); })) {
      hooks[hook_name(hook)] += "\n---\n" + text_at(hook, "/manifest");
    }
  }
  return hooks;
}

/// Ignores comments, formatting and the order of objects.
Task<bool> manifests_differ(Call& call, std::string before, std::string after) {
  if (before == after) {
    co_return false;
  }
  const Json old_record{{"manifest", before}};
  const Json new_record{{"manifest", after}};
  if (objects_of(old_record).size() != objects_of(new_record).size()) {
    co_return true;
  }
  try {
    const std::vector<Json> old_objects = co_await objects_as_sent(call, old_record);
    const std::vector<Json> new_objects = co_await objects_as_sent(call, new_record);
    co_return !std::ranges::is_permutation(old_objects, new_objects);
  } catch (const Error& error) {
    call.log(Stream::err, "the manifests are compared as text: " + error.message);
  }
  co_return true;
}

}  // namespace

Task<ReleaseChanges> release_changes(Call& call, const UpgradePlan& plan) {
  ReleaseChanges changes;
  changes.revision = revision_change(plan);
  changes.has_crds = plan.crds.may_change;
  if (!plan.is_install && plan.history.back().status != "deployed") {
    changes.unlisted.push_back("the latest revision is " + plan.history.back().status);
  }
  changes.has_manifest = co_await manifests_differ(call, text_at(plan.deployed, "/manifest"),
                                                   text_at(plan.planned, "/manifest"));
  if (plan.deployed.is_null()) {
    co_return changes;
  }
  std::set<std::string> ignored;
  if (!changes.any() &&
      hooks_after_install(plan.deployed, ignored) != hooks_after_install(plan.planned, ignored)) {
    ignored = co_await equivalent_hook_templates(call, plan);
  }
  std::map<std::string, std::string> before = hooks_after_install(plan.deployed, ignored);
  std::map<std::string, std::string> after = hooks_after_install(plan.planned, ignored);
  for (const auto& hook : before) {
    after.try_emplace(hook.first);
  }
  for (const auto& hook : after) {
    const bool differs = co_await manifests_differ(call, before[hook.first], hook.second);
    if (differs) {
      changes.unlisted.push_back(fmt::format("the hook {} {}", hook.first,
                                             hook.second.empty() ? "is removed" : "changes"));
    }
  }
  co_return changes;
}

tool::Command kubectl_with_input(Call& call, std::vector<std::string> words, std::string input) {
  words.emplace_back("--filename=-");
  tool::Command command =
      kubectl::command_of(call, {.name = words.front(), .words = words, .is_namespaced = false});
  command.input = std::move(input);
  command.logged = tool::Logged::nothing;
  return command;
}

tool::Command apply_command(Call& call, Json objects, bool is_dry_run, bool forces) {
  std::vector<std::string> words{"apply", "--server-side", "--field-manager=helm"};
  if (is_dry_run) {
    words.emplace_back("--dry-run=server");
  }
  if (forces) {
    words.emplace_back("--force-conflicts");
  }
  const Json list{{"apiVersion", "v1"}, {"kind", "List"}, {"items", std::move(objects)}};
  return kubectl_with_input(call, std::move(words), dump_json(list));
}

Json without_nulls(Json value) {
  if (!value.is_structured()) {
    return value;
  }
  for (auto inner = value.begin(); inner != value.end();) {
    if (inner->is_null() && value.is_object()) {
      inner = value.erase(inner);
    } else {
      *inner = without_nulls(std::move(*inner));
      ++inner;
    }
  }
  return value;
}

Task<std::vector<Json>> objects_as_sent(Call& call, Json record) {
  std::vector<Json> objects;
  if (objects_of(record).empty()) {
    co_return objects;
  }
  std::vector<std::string> words{"annotate",
                                 "--local",
                                 "--overwrite",
                                 "--output=json",
                                 "meta.helm.sh/release-name=" + call.text("release"),
                                 "meta.helm.sh/release-namespace=" + call.text("namespace")};
  tool::Command command = kubectl_with_input(call, std::move(words), text_at(record, "/manifest"));
  tool::expect_json(command);
  const tool::Output ran = co_await kubectl::run(call, std::move(command));
  std::istringstream lines(ran.out);
  std::string document;
  for (std::string line; std::getline(lines, line);) {
    document += line;
    if (line != "}") {  // kubectl prints one indented document per object
      continue;
    }
    Json object = parse_json(std::exchange(document, {}), "the output of kubectl annotate");
    object["metadata"]["labels"]["app.kubernetes.io/managed-by"] = "Helm";
    if (text_at(object, "/metadata/namespace").empty() &&
        !kubectl::is_cluster_kind(kubectl::kind_name_of(object))) {
      object["metadata"]["namespace"] = call.text("namespace");
    }
    objects.push_back(std::move(object));
  }
  if (objects.empty() || !document.empty()) {
    refuse(Code::tool_output, "kubectl annotate did not print the objects of the release");
  }
  co_return objects;
}

}  // namespace runbook::helm
