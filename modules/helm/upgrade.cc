// A release installed or upgraded, done once: its revision bears a mark of the call.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "modules/declaration.h"
#include "modules/diff_option.h"
#include "modules/helm/change.h"
#include "modules/helm/changed_defaults.h"
#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/helm/crd_changes.h"
#include "modules/helm/crds.h"
#include "modules/helm/dependencies.h"
#include "modules/helm/deployed_release.h"
#include "modules/helm/deployment_ids.h"
#include "modules/helm/describe.h"
#include "modules/helm/diagnosis.h"
#include "modules/helm/finished_hooks.h"
#include "modules/helm/preview.h"
#include "modules/helm/release_revisions.h"
#include "modules/helm/settle.h"
#include "modules/helm/workloads.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/words.h"

namespace runbook::helm {

namespace {

/// Examines the revision that the upgrade replaces.
Task<void> note_deployed_revision(Call& call, std::vector<Revision> history, Json intent) {
  if (call.deployments() == nullptr) {
    co_return;
  }
  const auto deployed = std::ranges::find(history, "deployed", &Revision::status);
  Json record;
  if (deployed != history.end()) {
    record = co_await record_of(call, *deployed);
  }
  co_await record_upgrade(call, std::move(history), std::move(intent), record);
  co_await begin_release_change(call, std::move(record));
}

Task<Intent> prepare_upgrade(Call& call) {
  co_await call.remember(Memory::run, attempted_upgrade_key(call), true);
  upgrade_command(call, {});  // refuses what is wrong with the options
  reject_masked_values(call);
  const std::vector<Revision> history = co_await history_before_change(call);
  if (std::optional<Intent> cut_off = cut_off_intent(call, history)) {
    co_return std::move(*cut_off);
  }
  Json intent = begin_change(call, history, kUpgradeLabel);
  skip_finished_hooks(call, history, intent);
  intent = co_await retry_as_install(call, history, std::move(intent));
  co_await note_deployed_revision(call, history, intent);
  const std::string outdated = co_await outdated_dependency_warning(call);
  if (!outdated.empty()) {
    intent[kChartWarnings]["outdated_dependencies"] = outdated;
  }
  const bool is_first = std::ranges::none_of(history, [](const Revision& release) {
    return release.status == "deployed" || release.status == "superseded";
  });
  intent["result"] = {{"installed", is_first}};
  intent["brings_crds"] = intent.at("before") == 0 || history.back().status == "uninstalled";
  intent["text"] = fmt::format("helm upgrade of {} to {} in namespace {}", call.text("release"),
                               call.text("chart"), call.text("namespace"));
  co_return Intent{std::move(intent), {}};
}

/// Returns the chart's CRDs. Without `crds = true` they are needed only for labels and warnings, so
/// a failure to read them only sets `problem`.
Task<std::string> crds_for_upgrade(Call& call, bool is_install, std::string& problem) {
  try {
    co_return co_await crds_in_chart(call, is_install);
  } catch (const Error& error) {
    if (call.flag("crds")) {
      throw;
    }
    problem = error.message;
  }
  co_return "";
}

/// Adds the CRDs that will still differ from the chart's after the upgrade to the intent's result
/// and warnings.
Task<void> note_outdated_crds(Call& call, std::string crds, bool is_install, int version) {
  std::vector<CrdChange> changes;
  try {
    changes = co_await crd_changes(call, std::move(crds));
  } catch (const Error& error) {  // upgrading a release does not require access to CRDs
    call.announce("note: cannot compare the chart's CRDs with the cluster: " + error.message);
  }
  std::erase_if(changes, [&](const CrdChange& change) {
    return is_applied_by_helm(call, change, is_install, version);
  });
  if (changes.empty()) {
    co_return;
  }
  Json intent = call.intent();
  std::vector<std::string> others;
  for (const CrdChange& change : changes) {
    intent["result"]["outdated_crds"].push_back(change.name);
    others.push_back(change.name);
  }
  others.erase(others.begin());
  intent[kChartWarnings]["outdated_crds"] =
      outdated_crd_warning(changes.front()) +
      (others.empty() ? "" : fmt::format(". Also outdated: {}", fmt::join(others, ", ")));
  co_await call.amend(std::move(intent));
}

/// Returns the field in the API server's `Warning: unknown field "spec.size"`, whose quotes helm
/// may have escaped. Returns an empty string for other lines.
std::string discarded_field_in(std::string line) {
  std::erase(line, '\\');
  return line.find("warnings.go") == std::string::npos && line.find("Warning:") == std::string::npos
             ? ""
             : kubectl::quoted_after(line, "unknown field \"");
}

/// Runs helm, and reports fields that the cluster does not know. Server-side apply rejects them,
/// but a client-side apply succeeds without them.
Task<Json> run_upgrade(Call& call, tool::Command command) {
  std::set<std::string> discarded;
  command.on_line = [&discarded](Stream stream, std::string_view line) {
    if (stream == Stream::err) {
      discarded.insert(discarded_field_in(std::string(line)));
    }
  };
  Json result;
  try {
    result = co_await run_change(call, std::move(command));
  } catch (Error& error) {
    const bool needs_schema = error.code == Code::kubernetes_type_unknown ||
                              error.message.find(kUndeclaredField) != std::string::npos;
    if (needs_schema && call.intent().at("result").contains("outdated_crds")) {
      error.hint =
          "the chart's CRDs are outdated in the cluster: set crds = true, then runbook resume";
    }
    throw;
  }
  discarded.erase("");
  if (!discarded.empty()) {
    call.warn("discarded_fields",
              fmt::format("the cluster has discarded these unknown fields of release {}: {}",
                          call.text("release"), fmt::join(discarded, ", ")));
  }
  co_return result;
}

Task<Json> upgrade(Call& call) {
  if (waits_on(call)) {
    co_return co_await wait_on(call);
  }
  const int version = co_await major_version(call);
  const bool is_install = call.intent().at("brings_crds") == true;
  std::string crd_problem;
  std::string crds = co_await crds_for_upgrade(call, is_install, crd_problem);
  const bool brings_crds = is_install || call.flag("crds");
  std::vector<std::string> more{fmt::format("--labels={}={}{}", kUpgradeLabel,
                                            call.intent().at("mark").get<std::string>(),
                                            brings_crds ? labels_for_crds(crds) : "")};
  for (const auto& [option, flag] :
       {std::pair{"create_namespace", "--create-namespace"},
        std::pair{"take_ownership", "--take-ownership"},
        std::pair{"rollback_on_failure", version > 3 ? "--rollback-on-failure" : "--atomic"}}) {
    if (call.flag(option)) {
      more.emplace_back(flag);
    }
  }
  add_wait(call, version, more);
  if (call.intent().contains(kSkipsHooks)) {
    more.emplace_back("--no-hooks");
  }
  co_await warn_of_changed_defaults(call);
  tool::Command command = upgrade_command(call, std::move(more));
  if (call.flag("crds")) {
    co_await apply_crds(call, std::move(crds));
  } else {
    co_await note_outdated_crds(call, std::move(crds), is_install, version);
  }
  const Json result = co_await run_upgrade(call, std::move(command));
  if (!crd_problem.empty()) {  // not earlier, because the upgrade reports an invalid chart itself
    call.announce("note: cannot check whether the chart's CRDs are outdated: " + crd_problem);
  }
  co_return result;
}

std::vector<Option> upgrade_options() {
  std::vector<Option> options = with_chart(
      {{"create_namespace", Type::boolean, Required::no,
        "create the namespace if it does not exist"},
       {.name = "crds",
        .type = Type::boolean,
        .help = "first apply the CustomResourceDefinitions in the crds/ directories of the chart "
                "and its enabled subcharts; helm itself applies them only on install"},
       {"take_ownership", Type::boolean, Required::no, "adopt objects that already exist"},
       {"rollback_on_failure", Type::boolean, Required::no,
        "on failure, roll back to the previous revision; a failed first install is uninstalled"}});
  add_wait_options(options);
  options.push_back(diff_option());
  return kubectl::with_namespace(std::move(options));
}

}  // namespace

Function upgrade_function() {
  return {.name = "upgrade",
          .effect = Effect::once,
          .summary =
              "Installs or upgrades a release, waits until it is ready, and reports its progress. "
              "After an interruption, runbook determines the outcome from helm's release records. "
              "If a chart hook was interrupted, the operator decides how to continue.",
          .options = upgrade_options(),
          .returns = table_with(
              revision_fields({{"installed", "boolean", "true if no revision was deployed before"},
                               {"outdated_crds", "string[]?",
                                "the chart's CRDs that are missing or different in the cluster; "
                                "nil if none were found"}})),
          .errors = with_errors({Code::helm_chart, Code::helm_values, Code::helm_pending,
                                 Code::helm_owned, Code::helm_hook, Code::kubernetes_not_ready,
                                 Code::kubernetes_will_not_heal, Code::kubernetes_conflict,
                                 Code::kubernetes_invalid, Code::kubernetes_not_found,
                                 Code::secret_in_arguments, Code::mask_in_input}),
          .identity = change_identity,
          .run = upgrade,
          .prepare = prepare_upgrade,
          .probe = probe_change,
          .evidence = Evidence::remote,
          .describe = describe_upgrade,
          .preview = kubectl::if_permitted<preview_upgrade>,
          .replay = {.deploys = deployed_ids},
          .read_back = read_back_release,
          .role = CallRole::convergent};
}

}  // namespace runbook::helm
