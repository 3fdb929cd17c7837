// A release taken out of the cluster, done once: the one that was there when the call began, known
// by the uid of its newest record.

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "modules/declaration.h"
#include "modules/helm/change.h"
#include "modules/helm/connection.h"
#include "modules/helm/crds.h"
#include "modules/helm/deployed_release.h"
#include "modules/helm/describe.h"
#include "modules/helm/leftovers.h"
#include "modules/helm/preview.h"
#include "modules/helm/record.h"
#include "modules/helm/release_revisions.h"
#include "modules/helm/settle.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

// Members of the intent. Intents of earlier versions have none of them.
constexpr const char* kInventory = "inventory";   // from uninstall_inventory()
constexpr const char* kHookError = "hook_error";  // helm's error, if a post-delete hook failed
constexpr const char* kWasThere = "was_there";    // an earlier attempt removed the records

/// Returns whether an earlier attempt of this step began to uninstall the release. Throws if
/// objects of that release remain.
Task<bool> verify_earlier_attempt(Call& call, std::string text) {
  Json inventory;
  for (const Json& earlier : call.failed_intents()) {
    if (earlier.value("text", "") == text && earlier.contains(kInventory)) {
      inventory = earlier.at(kInventory);
    }
  }
  const std::vector<std::string> remaining = co_await remaining_objects(call, inventory);
  if (!remaining.empty()) {
    throw remaining_error(call, remaining);
  }
  co_return !inventory.is_null();
}

Task<Intent> prepare_uninstall(Call& call) {
  const std::vector<Revision> history = co_await history_of(call);
  const Revision newest = history.empty() ? Revision() : history.back();
  if (newest.is_pending() && !is_left_by_run(call, history)) {
    throw pending_error(call, Code::helm_pending, newest).with_transient();
  }
  if (!history.empty() && newest.status != "uninstalled") {
    ReleaseState found{.history = history};
    co_await record_change(call, std::move(found), kUninstallMark);
  }
  co_await withdraw_release(call, call.text("release"));
  const bool is_gone =
      history.empty() || (newest.status == "uninstalled" && call.flag("keep_history"));
  Json intent{{"text", fmt::format("helm uninstall of {} in namespace {}", call.text("release"),
                                   call.text("namespace"))}};
  if (!is_gone) {
    Json record = co_await record_of(call, newest);
    intent["uid"] = newest.uid;
    intent[kInventory] = uninstall_inventory(call, record);
    intent["crds"] = co_await crds_of(call, newest, std::move(record));
  } else {
    const std::string text = intent.at("text");
    intent[kWasThere] = co_await verify_earlier_attempt(call, text);
  }
  co_return Intent{std::move(intent), {}};
}

Json uninstalled(const Call& call, bool was_there) {
  return {{"release", call.text("release")},
          {"namespace", call.text("namespace")},
          {"was_there", was_there}};
}

Task<Outcome> outcome_of_uninstall(Call& call) {
  const std::vector<Revision> history = co_await history_of(call);
  const auto old = std::ranges::find(history, call.intents().back().at("uid").get<std::string>(),
                                     &Revision::uid);
  if (old == history.end()) {  // what is there now was installed since
    co_return Outcome::done(uninstalled(call, true));
  }
  if (old->revision != history.back().revision) {
    co_return for_person(fmt::format(
        "another operation has since created revision {} of the release", history.back().revision));
  }
  if (old->status == "uninstalled" && call.flag("keep_history")) {
    co_return Outcome::done(uninstalled(call, true));
  }
  if (old->status != "uninstalling") {
    co_return Outcome::not_done();
  }
  const Json record = co_await record_of(call, *old);
  co_return unless_hook_begun(call, record, "deleted");
}

/// "PersistentVolumeClaim/data" for each line "[PersistentVolumeClaim] data" of helm.
std::vector<std::string> kept_in(const std::string& out) {
  std::vector<std::string> kept;
  std::istringstream lines(out);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t end = line.find("] ");
    if (line.starts_with('[') && end != std::string::npos) {
      kept.push_back(line.substr(1, end - 1) + "/" + line.substr(end + 2));
    }
  }
  return kept;
}

Outcome hook_not_completed(const Call& call, const std::string& evidence) {
  return for_person(
      fmt::format("helm removed release {}, but a post-delete hook did not complete, and helm "
                  "cannot run it again: {}. To check the hook, run: {} get jobs,pods; do the "
                  "hook's work by hand, then mark the call as done",
                  call.text("release"), evidence, typed_kubectl(call, call.text("namespace"))));
}

/// Returns the outcome of an uninstall whose records are gone and whose helm is not known to have
/// succeeded.
Task<Outcome> verify_removal(Call& call) {
  const Json intent = call.intent();
  const Json inventory = intent.value(kInventory, Json());
  const std::vector<std::string> remaining = co_await remaining_objects(call, inventory);
  const std::vector<std::string> hooks = co_await unfinished_hooks(call, inventory);
  if (intent.contains(kHookError)) {
    co_return hook_not_completed(call, intent.at(kHookError).get<std::string>());
  }
  if (!hooks.empty()) {
    co_return hook_not_completed(call, fmt::format("{}", fmt::join(hooks, ", ")));
  }
  if (!remaining.empty()) {
    co_return Outcome::failed(remaining_error(call, remaining));
  }
  co_return Outcome::done(uninstalled(call, true));
}

/// Returns the error for a helm that failed although it removed the records. Helm counts one error
/// for the wait and one for the post-delete hooks.
Task<Error> failure_after_removal(Call& call, Error error) {
  Json intent = call.intent();
  const Json inventory = intent.value(kInventory, Json());
  std::vector<std::string> remaining;
  try {
    remaining = co_await remaining_objects(call, inventory);
  } catch (Error& unanswered) {
    unanswered.effect = EffectDone::unknown;
    throw;
  }
  const bool has_hooks = !kubectl::at_path(inventory, "/hooks").empty();
  const bool only_wait_failed =
      !remaining.empty() && error.message.find("with 1 error(s)") != std::string::npos;
  if (has_hooks && !only_wait_failed) {
    intent[kHookError] = error.message;
    co_await call.amend(std::move(intent));
    co_return error.with_effect(EffectDone::unknown);
  }
  if (!remaining.empty()) {
    const Error explained = remaining_error(call, remaining);
    error.message = explained.message;
    error.hint = explained.hint;
  }
  co_return error.with_effect(EffectDone::none);
}

Task<Json> uninstall(Call& call) {
  if (!call.intent().contains("uid")) {
    co_return uninstalled(call, call.intent().value(kWasThere, false));
  }
  const int version = co_await major_version(call);
  std::vector<std::string> words{
      "uninstall", release_of(call),
      "--timeout=" + kubectl::go_duration(call.duration_or("timeout", {}))};
  if (call.flag("keep_history")) {
    words.emplace_back("--keep-history");
  }
  if (call.flag("wait")) {
    words.emplace_back(version > 3 ? "--wait=watcher" : "--wait");
  }
  tool::Command command = command_of(call, "uninstall", words);
  co_await ignore_interruptions(call, command);
  const tool::Tool helm = tool_of(call);
  tool::Output ran;
  std::optional<Error> error;
  try {
    ran = co_await tool::run(call, helm, std::move(command));
  } catch (const Error& failure) {
    error = failure;
  }
  Outcome outcome;
  try {
    outcome = co_await outcome_of_uninstall(call);
  } catch (Error& unanswered) {
    unanswered.effect = EffectDone::unknown;
    throw;
  }
  if (error && outcome.kind == Outcome::Kind::done) {
    const Error explained = co_await failure_after_removal(call, std::move(*error));
    throw Error(explained);
  }
  if (error) {
    throw settled(std::move(*error), outcome);
  }
  std::vector<std::string> kept = kept_in(ran.out);
  const std::vector<std::string> crds =
      co_await crds_left(call, call.intent().value("crds", std::vector<std::string>()));
  kept.insert(kept.end(), crds.begin(), crds.end());
  Json result = uninstalled(call, true);
  result["kept"] = std::move(kept);
  co_return result;
}

Task<Outcome> probe_uninstall(Call& call) {
  if (!call.intents().back().contains("uid")) {
    co_return Outcome::done(uninstalled(call, call.intent().value(kWasThere, false)));
  }
  if (std::optional<Outcome> busy = at_work(call)) {
    co_return std::move(*busy);
  }
  const Outcome outcome = co_await outcome_of_uninstall(call);
  if (outcome.kind != Outcome::Kind::done) {
    co_return outcome;
  }
  const std::vector<Revision> history = co_await history_of(call);
  if (!history.empty() && history.back().status != "uninstalled") {
    co_return outcome;  // the objects belong to a release that was installed since
  }
  co_return co_await verify_removal(call);
}

}  // namespace

Function uninstall_function() {
  return {.name = "uninstall",
          .effect = Effect::once,
          .summary =
              "Uninstalls a release; succeeds if the release does not exist. Once started, helm "
              "finishes the uninstall even if the run stops. If helm is killed during a chart "
              "hook, the operator decides how to continue.",
          .options = kubectl::with_namespace(
              {kReleaseOption,
               {"keep_history", Type::boolean, Required::no,
                "keep the release history, to allow a later rollback"},
               with_fallback({"wait", Type::boolean, Required::no,
                              "wait until the release's objects are deleted"},
                             true),
               {"repeat_hooks", Type::boolean, Required::no,
                "allow chart hooks to run again after an interruption, without asking"},
               kTimeoutOption}),
          .returns =
              table_with({{"release", "string"},
                          {"namespace", "string"},
                          {"was_there", "boolean"},
                          {"kept", "string[]?",
                           "objects that were not deleted, such as \"PersistentVolumeClaim/data\". "
                           "These are the chart's CustomResourceDefinitions and objects with the "
                           "resource policy \"keep\". The field is nil if the release did not "
                           "exist, or if the call was resolved after an interruption"}}),
          .errors = with_errors({Code::helm_pending, Code::helm_hook, Code::kubernetes_not_ready}),
          .identity = change_identity,
          .run = uninstall,
          .prepare = prepare_uninstall,
          .probe = probe_uninstall,
          .evidence = Evidence::remote,
          .describe = describe_uninstall,
          .preview = kubectl::if_permitted<preview_uninstall>,
          .role = CallRole::convergent};
}

}  // namespace runbook::helm
