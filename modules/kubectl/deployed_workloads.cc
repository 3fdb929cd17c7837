#include "modules/kubectl/deployed_workloads.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/base/json_exchange.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/deployment_ids.h"
#include "modules/kubectl/ignored_changes.h"
#include "modules/kubectl/manifests.h"
#include "modules/kubectl/pod_watch.h"
#include "modules/kubectl/revisions.h"
#include "modules/kubectl/selection.h"
#include "modules/kubectl/workload.h"
#include "modules/kubectl/workload_fields.h"
#include "modules/kubectl/workload_history.h"
#include "modules/rollback_rule.h"

namespace runbook::kubectl {
namespace {

/// Returns what the run has recorded about the call's cluster: `workloads` has a manifest with the
/// name of each changed one, and `has_unread_change` is true if a change could not be read.
Json cluster_record(Call& call) {
  const DeploymentLog* log = call.deployments();
  return log == nullptr ? Json() : log->revisions(deployment_id(call, "", "", ""));
}

void extend_cluster_record(Call& call, const Json& addition) {
  Json record = cluster_record(call);
  record.merge_patch(addition);
  call.deployments()->record_revisions(deployment_id(call, "", "", ""), record);
}

void list_workload(Call& call, const Json& workload) {
  const Json identity = identity_of(workload);
  Json addition;
  addition["workloads"][identity.dump()] = {
      {"apiVersion", text_at(workload, "/apiVersion")},
      {"kind", text_at(workload, "/kind")},
      {"metadata",
       {{"name", identity.at("name")}, {"namespace", text_at(identity, "/namespace")}}}};
  extend_cluster_record(call, addition);
}

/// Only a workload that has exceeded its progress deadline needs its history.
Task<tool::RunChange> change_of_workload(Call& call, Json workload) {
  tool::RunChange change{.found = live_revision(call, workload)};
  if (late_replica_set(workload).empty()) {
    change.good = change.found;
    co_return change;
  }
  try {
    WorkloadHistory history = co_await read_workload_history(call, std::move(workload));
    history.rated.push_back(history.live);
    change = tool::change_after(history.rated);
  } catch (const Error& error) {  // a rollback then fails for lack of a target
    call.log(Stream::err, "cannot read the revisions for a rollback: " + error.message);
    change.found.is_good = false;
  }
  co_return change;
}

/// Returns the names of the other objects that an apply may have changed.
Json other_objects(const Json& workload, const Json& outcomes) {
  constexpr std::size_t kMostNames = 10;
  Json names = Json::array();
  std::size_t count = 0;
  for (const Json& outcome : outcomes) {
    const bool is_own = outcome.at("kind") == kind_name_of(workload) &&
                        outcome.at("name") == text_at(workload, "/metadata/name");
    if (!is_own && outcome.at("outcome") != "unchanged" && ++count <= kMostNames) {
      names.push_back(text_at(outcome, "/kind") + "/" + text_at(outcome, "/name"));
    }
  }
  if (count > kMostNames) {
    names.push_back(fmt::format("and {} more", count - kMostNames));
  }
  return names;
}

/// Returns the ID of the workload's Helm release, or an empty string.
std::string release_id_of(const Call& call, const Json& workload) {
  const Json annotations = at_path(workload, "/metadata/annotations");
  const std::string release = string_field(annotations, "meta.helm.sh/release-name");
  const std::string home = string_field(annotations, "meta.helm.sh/release-namespace");
  return release.empty() ? "" : deployment_id(call, home, kReleaseKind, release);
}

/// Returns the object with the ID of `workload`, or null.
Json same_workload(const std::vector<Json>& objects, const Json& workload) {
  const auto match = std::ranges::find(objects, identity_of(workload), identity_of);
  return match == objects.end() ? Json() : *match;
}

void add_owners(const Call& call, const Json& workload, DeploymentChange& change) {
  const std::string space = text_at(workload, "/metadata/namespace");
  for (const Json& owner : at_path(workload, "/metadata/ownerReferences")) {
    change.owners.push_back(
        deployment_id(call, space, kind_name_of(owner), text_at(owner, "/name")));
  }
  if (std::string release = release_id_of(call, workload); !release.empty()) {
    change.owners.push_back(std::move(release));
  }
}

DeploymentChange workload_change(const Call& call, const Json& workload) {
  const std::string space = text_at(workload, "/metadata/namespace");
  const std::string name = text_at(workload, "/metadata/name");
  DeploymentChange change = change_in_namespace(call, space);
  change.id = live_object_id(call, workload);
  change.name = fmt::format("{} {} in namespace {}", text_at(workload, "/kind"), name, space);
  change.is_partial = call.has("patch") || call.has("argv");
  change.is_once = !call.intents().empty();
  change.primitive = change.is_partial ? "kubectl.patch" : "kubectl.apply";
  change.options["object"] = kind_name_of(workload) + "/" + name;
  add_owners(call, workload, change);
  return change;
}

/// A failed read must not fail the call, whose own command may still succeed.
Task<LiveSelection> try_read_selection(Call& call, tool::Command command) {
  LiveSelection selection;
  try {
    selection = co_await read_selection(call, std::move(command));
  } catch (const Error& error) {
    selection.error = error;
  }
  if (selection.error && selection.error->code == Code::kubernetes_type_unknown) {
    selection.error.reset();
  }
  if (selection.error) {
    call.log(Stream::err,
             "cannot read the objects that a resume would check: " + selection.error->message);
  }
  co_return selection;
}

}  // namespace

std::string deployment_id(const Call& call, std::string_view space, std::string_view kind,
                          std::string_view name) {
  return fmt::format("kubernetes {} {} {} {}/{}", call.text_or("kubeconfig", ""),
                     call.text_or("context", ""), space, kind, name);
}

std::string live_object_id(const Call& call, const Json& object) {
  return deployment_id(call, text_at(object, "/metadata/namespace"), kind_name_of(object),
                       text_at(object, "/metadata/name"));
}

bool has_deployed(Call& call, const Json& workload) {
  tool::RunChanges changes(call, live_object_id(call, workload));
  return std::ranges::any_of(changes.all(),
                             [](const tool::RunChange& change) { return change.mark.empty(); });
}

bool has_unrecorded_changes(Call& call, const Json& workload) {
  const DeploymentLog* log = call.deployments();
  const std::string release = release_id_of(call, workload);
  return cluster_record(call).contains("has_unread_change") ||
         (log != nullptr && !release.empty() && !log->revisions(release).is_null());
}

DeploymentChange change_in_namespace(const Call& call, const std::string& space) {
  DeploymentChange change;
  change.owners = {deployment_id(call, "", "namespace", space)};
  change.system = deployment_id(call, "", "", "");
  change.options["namespace"] = space;
  for (const char* option : {"context", "kubeconfig", "request_timeout"}) {
    if (call.has(option)) {
      change.options[option] = call.options().at(option);
    }
  }
  return change;
}

Task<void> note_kept_template(Call& call, Json workload) {
  tool::RunChanges changes(call, live_object_id(call, workload));
  co_await changes.note_without_effect(live_revision(call, workload));
}

Task<void> note_kept_templates(Call& call, tool::Command command, Json outcome) {
  if (call.deployments() == nullptr || call.flag("dry_run") ||
      !has_rollouts(text_at(outcome, "/kind"))) {
    co_return;
  }
  const LiveSelection selection = co_await try_read_selection(call, std::move(command));
  if (!selection.objects.empty()) {
    co_await note_kept_template(call, selection.objects.front());
    co_return;
  }
  // Without the content, the undo of this step fails instead of reverting another step's change.
  tool::RunChanges changes(
      call, deployment_id(call, text_at(outcome, "/namespace"), text_at(outcome, "/kind"),
                          text_at(outcome, "/name")));
  const tool::ObjectRevision unknown;
  co_await changes.note_without_effect(unknown);
}

Task<std::vector<Json>> WorkloadChanges::read_workloads() {
  LiveSelection selection = co_await try_read_selection(call_, command_);
  has_failed_read_ |= selection.error.has_value();
  std::erase_if(selection.objects,
                [](const Json& object) { return !has_rollouts(kind_name_of(object)); });
  co_return std::move(selection.objects);
}

Task<void> WorkloadChanges::begin_change(Json workload, std::string applier) {
  tool::RunChange change = co_await change_of_workload(call_, workload);
  change.detail = {{"found", workload_fields(workload)}, {"applier", applier}};
  DeploymentChange deployment = workload_change(call_, workload);
  deployment.before = change.found.content;
  list_workload(call_, workload);
  tool::RunChanges changes(call_, deployment.id);
  close_interrupted_changes(changes.all(), workload, change.found);
  co_await changes.begin(std::move(change));
  co_await call_.deployments()->begin(std::move(deployment));
}

Task<void> WorkloadChanges::begin(tool::Command command, std::string applier) {
  if (call_.deployments() == nullptr) {
    co_return;
  }
  has_begun_ = true;
  command_ = std::move(command);
  before_ = co_await read_workloads();
  for (const Json& workload : before_) {
    if (!applier.empty() && !text_at(workload, "/metadata/deletionTimestamp").empty()) {
      throw terminating_object(kind_name_of(workload) + "/" + text_at(workload, "/metadata/name"));
    }
  }
  for (const Json& workload : before_) {
    co_await begin_change(workload, applier);
  }
}

Task<void> WorkloadChanges::finish(bool may_have_changed, Json outcomes) {
  if (!has_begun_) {
    co_return;
  }
  const bool is_before_complete = !has_failed_read_;
  if (!is_before_complete && has_changed_workload(outcomes)) {
    extend_cluster_record(call_, {{"has_unread_change", true}});
  }
  std::vector<Json> after = before_;
  if (may_have_changed) {
    after = co_await read_workloads();
  }
  for (const Json& workload : after) {
    if (same_workload(before_, workload).is_null()) {
      DeploymentChange creation = workload_change(call_, workload);
      list_workload(call_, workload);
      if (is_before_complete) {
        tool::RunChanges changes(call_, creation.id);
        tool::RunChange first_install;
        co_await changes.begin(std::move(first_install));
      }
      co_await call_.deployments()->begin(std::move(creation));
    }
    finish_workload_change(call_, workload, outcomes);
  }
}

Task<void> WorkloadChanges::begin_command() {
  std::string manifests;
  for (const Json& manifest : at_path(cluster_record(call_), "/workloads")) {
    manifests += dump_json(manifest) + "\n";
  }
  if (!manifests.empty()) {
    command_ = command_of(call_, {.name = "get", .words = {"get"}, .is_namespaced = false});
    replace_manifests(std::move(manifests), command_);
    before_ = co_await read_workloads();
  }
}

Task<void> WorkloadChanges::finish_command() {
  if (before_.empty()) {
    co_return;
  }
  const std::vector<Json> after = co_await read_workloads();
  std::vector<Json> withdrawn;
  for (const Json& workload : before_) {
    const Json live = same_workload(after, workload);
    const bool is_rollback = tool::RunChanges(call_, live_object_id(call_, workload))
                                 .is_rollback_to(workload_content(live));
    if (workload_content(live) == workload_content(workload)) {
      co_await note_kept_template(call_, workload);
    } else if (!workload_content(live).empty() && !is_rollback) {
      co_await begin_change(workload, "");
      finish_workload_change(call_, live, Json::array());
    } else if (!has_failed_read_) {
      withdrawn.push_back(workload);
    }
  }
  co_await withdraw_objects(call_, std::move(withdrawn));
}

void finish_workload_change(Call& call, const Json& workload, const Json& outcomes) {
  DeploymentLog* log = call.deployments();
  if (log == nullptr) {
    return;
  }
  const tool::ObjectRevision live = live_revision(call, workload);
  log->finish(live_object_id(call, workload), live.content);
  tool::RunChanges changes(call, live_object_id(call, workload));
  if (!changes.all().empty()) {
    tool::RunChange& change = changes.all().back();
    const bool is_changed = close_fields(change, workload) || change.found.content != live.content;
    change.detail["others"] = other_objects(workload, outcomes);
    changes.finish(is_changed ? std::optional(live) : std::nullopt);
  }
}

Task<void> withdraw_objects(Call& call, std::vector<Json> objects) {
  DeploymentLog* log = call.deployments();
  if (log == nullptr) {
    co_return;
  }
  std::vector<std::string> ids;
  ids.reserve(objects.size());
  for (const Json& object : objects) {
    ids.push_back(live_object_id(call, object));
  }
  co_await log->withdraw(std::move(ids));
}

Task<void> withdraw_selection(Call& call, tool::Command deletion) {
  const DeploymentLog* log = call.deployments();
  if (log != nullptr && log->has_deployments()) {
    LiveSelection selection = co_await try_read_selection(call, std::move(deletion));
    co_await withdraw_objects(call, std::move(selection.objects));
  }
}

Task<std::string> read_back_workload(Call& call) {
  std::vector<std::string> words{"get", object_of(call), "--ignore-not-found", "--output=json"};
  const Json workload = co_await read_quietly(call, "get", std::move(words), true);
  co_return workload_content(workload);
}

}  // namespace runbook::kubectl
