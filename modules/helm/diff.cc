// What an upgrade would change, without a plug-in and without secrets.

#include "modules/helm/diff.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "engine/base/formats/yaml_reader.h"
#include "modules/declaration.h"
#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/helm/crd_changes.h"
#include "modules/helm/crds.h"
#include "modules/helm/dependencies.h"
#include "modules/helm/dotted_keys.h"
#include "modules/helm/hiding.h"
#include "modules/helm/history.h"
#include "modules/helm/manifest_diff.h"
#include "modules/helm/record.h"
#include "modules/helm/release_changes.h"
#include "modules/helm/rendering.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

using kubectl::text_at;

Task<CrdPlan> plan_crds(Call& call, bool is_install) {
  const int version = co_await major_version(call);
  CrdPlan plan;
  std::vector<CrdChange> changes;
  try {
    plan.manifests = co_await crds_in_chart(call, is_install);
    changes = co_await crd_changes(call, plan.manifests);
  } catch (const Error& error) {
    if (call.flag("crds") || error.transient) {
      throw;
    }
    plan.may_change = is_install;
    plan.warnings.push_back("! cannot compare the chart's CRDs with the cluster: " + error.message);
  }
  for (const CrdChange& change : changes) {
    if (call.flag("crds") || is_applied_by_helm(call, change, is_install, version)) {
      std::ranges::move(crd_diff_lines(change), std::back_inserter(plan.changes));
      plan.may_change = true;
    } else {
      plan.warnings.push_back("! " + outdated_crd_warning(change));
      plan.outdated.push_back(change);
    }
  }
  co_return plan;
}

/// Adds a rendered object to a release record, as a hook or to the manifest.
void add_to_record(const Json& object, Json& record) {
  std::string events = text_at(object, "/metadata/annotations/helm.sh~1hook");
  if (events.empty()) {
    record["manifest"].get_ref<std::string&>() += "---\n" + object.dump() + "\n";
    return;
  }
  Json hook{{"kind", text_at(object, "/kind")},
            {"name", text_at(object, "/metadata/name")},
            {"manifest", object.dump()}};
  std::ranges::replace(events, ',', ' ');
  std::istringstream words(events);
  for (std::string event; words >> event;) {
    hook["events"].push_back(event);
  }
  record["hooks"].push_back(std::move(hook));
}

/// Builds the record that a dry run would return once the chart's CRDs are applied. Throws
/// `rejection` if an object's API is provided by neither the cluster nor those CRDs.
Task<Json> record_with_crds(Call& call, std::string crds, bool is_install, Error rejection) {
  std::set<std::string> apis = co_await cluster_apis(call);
  apis.merge(apis_defined_by(crds));
  const RenderTarget target = co_await render_target(call, is_install);
  const std::string rendered = co_await render_without_validation(call, target, apis, false);
  Json record{{"manifest", ""}};
  for (const Json& object : objects_of({{"manifest", rendered}})) {
    const std::string api = text_at(object, "/apiVersion");
    if (api.empty()) {
      continue;  // registry messages
    }
    const bool is_hook = !text_at(object, "/metadata/annotations/helm.sh~1hook").empty();
    if (!is_hook && !apis.contains(api)) {
      throw Error(std::move(rejection));
    }
    add_to_record(object, record);
  }
  tool::Command show = chart_command(call, "show chart", {"show", "chart", call.text("chart")});
  const tool::Tool helm = tool_of(call);
  const tool::Output shown = co_await tool::run(call, helm, std::move(show));
  record["chart"]["metadata"] = parse_yaml(shown.out, "the output of helm show chart");
  call.announce(
      "note: the chart's CRDs are not applied yet, so the cluster has not validated this diff");
  co_return record;
}

/// Returns the record of the revision that the upgrade would create.
Task<Json> planned_record(Call& call, const CrdPlan& crds, bool is_install) {
  std::optional<Error> rejection;
  try {
    co_return co_await dry_run_record(call);
  } catch (const Error& error) {
    const bool may_need_crds = error.code == Code::kubernetes_type_unknown ||
                               error.code == Code::kubernetes_invalid ||
                               error.code == Code::helm_values;
    if (!may_need_crds || !crds.may_change || crds.manifests.empty()) {
      throw;
    }
    rejection = error;
  }
  co_return co_await record_with_crds(call, crds.manifests, is_install, std::move(*rejection));
}

Task<Json> diff(Call& call) {
  const UpgradePlan plan = co_await plan_upgrade(call);
  const ReleaseChanges changes = co_await release_changes(call, plan);
  const auto& [history, is_install, crds, planned, deployed] = plan;
  std::vector<std::string> lines = crds.changes;
  std::ranges::move(
      manifest_changes(objects_of(deployed), objects_of(planned), call.text("namespace")),
      std::back_inserter(lines));
  for (const std::string& change : changes.unlisted) {
    lines.push_back("~ " + change);
  }
  if (lines.empty() && changes.any()) {
    lines.push_back("~ " + (changes.revision.empty()
                                ? "the order of a list or the type of a value changes"
                                : changes.revision));
  }
  Json result{{"changed", changes.any()},
              {"hooks", hooks_of(planned, deployed.is_null() ? "-install" : "-upgrade")},
              {"chart", chart_of(planned)},
              {"version", text_at(planned, "/chart/metadata/version")}};
  lines.insert(lines.end(), crds.warnings.begin(), crds.warnings.end());
  result["text"] = fmt::format("{}", fmt::join(lines, "\n"));
  for (const CrdChange& crd : crds.outdated) {
    result["outdated_crds"].push_back(crd.name);
  }
  co_return result;
}

}  // namespace

Task<Json> dry_run_record(Call& call) {
  tool::Command command = upgrade_command(call, {"--dry-run=server", "--output=json"});
  if (call.flag("take_ownership")) {
    command.arguments.emplace_back("--take-ownership");
  }
  const tool::Tool helm = tool_of(call);
  tool::expect_json(command);
  tool::Output ran = co_await tool::run(call, helm, std::move(command));
  ran.out.erase(0, ran.out.find('{'));  // registry messages
  co_return tool::json_in(ran, "helm upgrade");
}

bool runs_hook_first(const Call& call, const Json& planned, bool is_install) {
  return !flag_is(call, "no-hooks", true) &&
         !hooks_of(planned, is_install ? "pre-install" : "pre-upgrade").empty();
}

std::vector<std::string> hooks_of(const Json& record, std::string_view event_suffix) {
  std::vector<std::string> hooks;
  for (const Json& hook : kubectl::at_path(record, "/hooks")) {
    for (const Json& event : kubectl::at_path(hook, "/events")) {
      const std::string name = event.is_string() ? event.get<std::string>() : "";
      if (name.ends_with(event_suffix)) {
        hooks.push_back(
            fmt::format("{} {}/{}", name, text_at(hook, "/kind"), text_at(hook, "/name")));
      }
    }
  }
  return hooks;
}

Task<UpgradePlan> plan_upgrade(Call& call) {
  upgrade_command(call, {});  // validates the options
  co_await reject_outdated_dependencies(call);
  co_await reject_dotted_keys(call);
  UpgradePlan plan;
  plan.history = co_await history_of(call);
  plan.is_install = plan.history.empty() || plan.history.back().status == "uninstalled";
  plan.crds = co_await plan_crds(call, plan.is_install);
  plan.planned = co_await planned_record(call, plan.crds, plan.is_install);
  const std::optional<Revision> deployed = deployed_revision(plan.history);
  if (deployed) {
    plan.deployed = co_await record_of(call, *deployed);
  }
  co_return plan;
}

Function diff_function() {
  return {
      .name = "diff",
      .effect = Effect::read,
      .summary =
          "Shows how an upgrade would change the last revision, with secret values redacted. "
          "Manual changes to live objects are not shown (use kubectl.diff). If the chart generates "
          "random passwords, the diff always shows changes.",
      .options =
          kubectl::with_namespace(with_chart({{"crds", Type::boolean, Required::no,
                                               "show the changes to CustomResourceDefinitions that "
                                               "helm.upgrade makes with crds = true"}})),
      .returns = table_with(
          {{"changed", "boolean",
            "true if the objects, hooks, values or chart version change, or if the last revision "
            "is not deployed"},
           {"text", "string", "one line per field: ~ changed, + added, - removed, ! a warning"},
           {"outdated_crds", "string[]?",
            "the chart's CRDs that the upgrade would leave missing or out of date in the cluster; "
            "nil if there are none"},
           {"hooks", "string[]", "the hooks that would run, such as \"pre-upgrade Job/migrate\""},
           {"chart", "string", "such as \"web-1.2.0\""},
           {"version", "string",
            "chart version; pass it to helm.upgrade to deploy the version that was compared"}}),
      .errors =
          with_errors({Code::helm_chart, Code::helm_values, Code::helm_pending, Code::helm_owned,
                       Code::kubernetes_invalid, Code::kubernetes_type_unknown, Code::tool_output,
                       Code::yaml_invalid, Code::secret_in_arguments}),
      .run = diff};
}

}  // namespace runbook::helm
