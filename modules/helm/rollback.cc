// A release taken back to an earlier revision, done once. The target is chosen beforehand: said
// twice it must not go back twice.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "modules/declaration.h"
#include "modules/helm/change.h"
#include "modules/helm/connection.h"
#include "modules/helm/deployed_release.h"
#include "modules/helm/deployment_ids.h"
#include "modules/helm/describe.h"
#include "modules/helm/record.h"
#include "modules/helm/release_revisions.h"
#include "modules/helm/replacement.h"
#include "modules/helm/settle.h"
#include "modules/helm/wait_options.h"
#include "modules/helm/watch.h"
#include "modules/helm/workloads.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/rollback_rule.h"

namespace runbook::helm {

namespace {

constexpr const char* kMustServe = "must_serve";  // in the intent of keep_revision()

/// Returns the intent of a rollback that leaves the release as it is.
Task<Intent> keep_revision(Call& call, std::vector<Revision> history, Json intent) {
  Revision current{
      .space = call.text("namespace"), .name = call.text("release"), .status = "uninstalled"};
  Json record;
  if (!history.empty()) {
    current = history.back();
    record = co_await record_of(call, current);
  }
  intent["kept"] = revision_result(current, record);
  intent["kept"]["from"] = current.revision;
  intent["kept"]["to"] = current.revision;
  intent["text"] =
      fmt::format("release {} stays at revision {}: this run has left no change to roll back",
                  current.name, current.revision);
  co_return Intent{std::move(intent), {}};
}

bool is_changed_by_run(Call& call, const Json& workload) {
  tool::RunChanges changes(call, kubectl::live_object_id(call, workload));
  return std::ranges::any_of(changes.all(), [](const tool::RunChange& change) {
    return change.state != tool::RunChange::State::without_effect;
  });
}

/// Helm's history does not show a change that someone has made with kubectl.
Task<void> reject_foreign_pods(Call& call, ReleaseState state, std::int64_t target) {
  Json workloads = Json::array();
  for (const Json& workload : state.workloads.value_or(Json::array())) {
    if (!is_changed_by_run(call, workload)) {
      workloads.push_back(workload);
    }
  }
  const Json live = co_await record_of(call, state.history.back());
  std::set<std::string> modified = co_await modified_workloads(call, live, workloads);
  if (!modified.empty() && target != state.history.back().revision) {
    const Revision release = *std::ranges::find(state.history, target, &Revision::revision);
    const Json record = co_await record_of(call, release);
    const std::set<std::string> others = co_await modified_workloads(call, record, workloads);
    std::erase_if(modified, [&others](const std::string& name) { return !others.contains(name); });
  }
  if (!modified.empty()) {
    refuse(Code::kubernetes_conflict,
           fmt::format("{} of release {} has pods that this run has not recorded as its own. "
                       "Nothing was rolled back",
                       fmt::join(modified, ", "), call.text("release")),
           fmt::format("to keep them, skip this step with runbook skip. To replace them, set "
                       "revision = {} and force_conflicts = true; then runbook resume",
                       target));
  }
}

Task<Intent> prepare_rollback(Call& call) {
  const ReleaseState found = co_await state_before_change(call);
  if (std::optional<Intent> cut_off = cut_off_intent(call, found.history)) {
    co_return std::move(*cut_off);
  }
  Json intent = begin_change(call, found.history, kRollbackLabel);
  const ReleaseState state = without_deleted_revisions(found, intent);
  const RollbackTarget target = co_await choose_rollback_target(call, state.history);
  const bool is_deployed = !found.history.empty() && found.history.back().status == "deployed";
  if (target.must_serve && is_deployed && !call.has("revision") &&
      (target.is_live || !call.flag("force_conflicts"))) {
    co_await reject_foreign_pods(call, state, target.revision);
  }
  if (target.is_live && state.history.size() == found.history.size()) {
    intent[kMustServe] = target.must_serve;
    co_return co_await keep_revision(call, state.history, std::move(intent));
  }
  co_await withdraw_release(call, call.text("release"));
  const auto before = intent.at("before").get<std::int64_t>();
  intent["result"] = {{"from", before}, {"to", target.revision}};
  intent["rolls_back"] = rolled_back_ids(call.options(), intent.at("result"));
  intent["text"] = fmt::format("helm rollback of {} from revision {} to {}", call.text("release"),
                               before, target.revision);
  co_return Intent{std::move(intent), {}};
}

std::int64_t recorded_target(const Call& call) {
  return call.intent().at("result").at("to").get<std::int64_t>();
}

// helm rollback has no option for labels: it copies those of its target.
Task<void> mark_target(Call& call) {
  const Revision target{.name = call.text("release"), .revision = recorded_target(call)};
  std::vector<std::string> words{
      "label", "secret", target.secret(),
      fmt::format("{}={}", kRollbackLabel, call.intent().at("mark").get<std::string>()),
      "--overwrite"};
  co_await ask_kubectl(call, std::move(words));
}

/// The target's revision may be live while its pods are still starting.
Task<Json> await_kept_revision(Call& call) {
  tool::announce_no_rollback(call, "release " + call.text("release"), "revision",
                             call.intent().at("kept").at("to").get<std::int64_t>());
  if (call.intent().value(kMustServe, false)) {
    std::vector<std::string> unready = co_await unready_of(call, std::nullopt);
    co_await wait_until_ready(call, std::move(unready));
  }
  tool::RunChanges(call, release_id(call, call.text("release"))).finish_rollback();
  co_return call.intent().at("kept");
}

Task<Json> rollback(Call& call) {
  if (call.intent().contains("kept")) {
    co_return co_await await_kept_revision(call);
  }
  if (waits_on(call)) {
    co_return co_await wait_on(call);
  }
  const int version = co_await major_version(call);
  std::vector<std::string> words{"rollback", release_of(call),
                                 std::to_string(recorded_target(call))};
  add_wait(call, version, words);
  tool::Command command = command_of(call, "rollback", words);
  co_await mark_target(call);
  co_await ignore_interruptions(call, command);
  co_return co_await run_change(call, std::move(command));
}

std::vector<Option> rollback_options() {
  std::vector<Option> options{kReleaseOption, tool::target_option("revision")};
  add_wait_options(options);
  return kubectl::with_namespace(std::move(options));
}

}  // namespace

Function rollback_function() {
  return {
      .name = "rollback",
      .effect = Effect::once,
      .summary =
          "Reverts the run's change of a release, or restores a given revision, and waits until "
          "it is ready. Once "
          "started, helm finishes the rollback even if the run stops. If helm is killed during "
          "a chart hook, the operator decides how to continue.",
      .options = rollback_options(),
      .returns =
          table_with(revision_fields({{"from", "integer", "revision before the rollback"},
                                      {"to", "integer",
                                       "revision whose chart and values are live; 0 if there was "
                                       "nothing to do and the release does not exist"}})),
      .errors = with_errors({Code::helm_not_found, Code::helm_pending, Code::helm_hook,
                             Code::kubernetes_not_ready, Code::kubernetes_will_not_heal,
                             Code::kubernetes_conflict, Code::kubernetes_invalid}),
      .identity = change_identity,
      .run = rollback,
      .prepare = prepare_rollback,
      .probe = probe_change,
      .evidence = Evidence::remote,
      .describe = describe_rollback,
      .replay = {.rolls_back = rolled_back_ids}};
}

}  // namespace runbook::helm
