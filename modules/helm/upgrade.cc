// A release installed or upgraded, done once: its revision bears a mark of the call.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "modules/declaration.h"
#include "modules/diff_option.h"
#include "modules/helm/change.h"
#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/helm/crd_changes.h"
#include "modules/helm/crds.h"
#include "modules/helm/dependencies.h"
#include "modules/helm/deployed_release.h"
#include "modules/helm/deployment_ids.h"
#include "modules/helm/describe.h"
#include "modules/helm/diagnosis.h"
#include "modules/helm/diff.h"
#include "modules/helm/discarded_fields.h"
#include "modules/helm/dotted_keys.h"
#include "modules/helm/finished_hooks.h"
#include "modules/helm/preview.h"
#include "modules/helm/reinstall.h"
#include "modules/helm/release_revisions.h"
#include "modules/helm/settle.h"
#include "modules/helm/wait_options.h"
#include "modules/helm/workloads.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/preview.h"

namespace runbook::helm {

namespace {

Task<Intent> prepare_upgrade(Call& call) {
  upgrade_command(call, {});  // refuses what is wrong with the options
  reject_masked_values(call);
  co_await reject_outdated_dependencies(call);
  co_await reject_dotted_keys(call);
  const ReleaseState state = co_await state_before_change(call);
  const std::vector<Revision>& history = state.history;
  if (std::optional<Intent> cut_off = cut_off_intent(call, history)) {
    co_return std::move(*cut_off);
  }
  Json intent = begin_change(call, history, kUpgradeLabel);
  co_await skip_finished_hooks(call, history, intent);
  const bool reinstalls = co_await needs_reinstall(call, history);
  if (reinstalls) {
    make_reinstall(call, intent);
  }
  note_lost_fields(call, history, intent);
  co_await record_change(call, without_deleted_revisions(state, intent),
                         string_field(intent, "mark"));
  co_await begin_release_change(call, call.text("release"), history);
  const bool is_first = std::ranges::none_of(history, [](const Revision& release) {
    return release.status == "deployed" || release.status == "superseded";
  });
  intent["result"] = {{"installed", is_first}};
  intent["brings_crds"] = intent.at("before") == 0 || history.back().status == "uninstalled";
  intent["text"] = fmt::format("helm upgrade of {} to {} in namespace {}", call.text("release"),
                               call.text("chart"), call.text("namespace"));
  co_return Intent{std::move(intent), {}};
}

/// Returns the chart's CRDs. Without `crds = true`, the upgrade does not depend on reading them.
Task<std::string> crds_for_upgrade(Call& call, bool is_install) {
  try {
    co_return co_await crds_in_chart(call, is_install);
  } catch (const Error& error) {
    if (call.flag("crds")) {
      throw;
    }
    call.log(Stream::err, "cannot read the chart's CRDs: " + error.message);
  }
  co_return "";
}

/// Adds the CRDs that will still differ from the chart's after the upgrade to the intent's result.
/// Throws if the chart's objects need the new version.
Task<void> check_outdated_crds(Call& call, std::string crds, bool is_install, int version) {
  std::vector<CrdChange> changes;
  Json planned;
  try {
    changes = co_await crd_changes(call, std::move(crds));
    std::erase_if(changes, [&](const CrdChange& change) {
      return is_applied_by_helm(call, change, is_install, version);
    });
    if (!changes.empty()) {
      planned = co_await dry_run_record(call);
    }
  } catch (const Error& error) {  // an upgrade needs no access to CRDs, and reports its own errors
    call.log(Stream::err, "cannot check the chart against the cluster's CRDs: " + error.message);
  }
  if (changes.empty()) {
    co_return;
  }
  Json intent = call.intent();
  for (const CrdChange& change : changes) {
    intent["result"]["outdated_crds"].push_back(change.name);
  }
  co_await call.amend(std::move(intent));
  co_await reject_unknown_fields(call, std::move(planned), std::move(changes), is_install);
}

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
      error.hint = kOutdatedCrdHint;
    }
    throw;
  }
  discarded.erase("");
  co_await reject_discarded_fields(call, std::move(discarded));
  co_return result;
}

Task<Json> upgrade(Call& call) {
  if (waits_on(call)) {
    co_return co_await wait_on(call);
  }
  const int version = co_await major_version(call);
  const bool is_install = call.intent().at("brings_crds") == true;
  std::string crds = co_await crds_for_upgrade(call, is_install);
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
  tool::Command command = upgrade_command(call, std::move(more));
  if (call.flag("crds")) {
    co_await apply_crds(call, std::move(crds));
  } else {
    co_await check_outdated_crds(call, std::move(crds), is_install, version);
  }
  co_return co_await run_upgrade(call, std::move(command));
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
