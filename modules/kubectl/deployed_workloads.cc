#include "modules/kubectl/deployed_workloads.h"

#include <fmt/core.h>

#include <set>
#include <utility>

#include "engine/base/json_exchange.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/pod_watch.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/revisions.h"
#include "modules/kubectl/selection.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {
namespace {

std::string workload_content(const Json& workload) {
  const Json pod = at_path(workload, "/spec/template");
  if (pod.is_null() || !text_at(workload, "/metadata/deletionTimestamp").empty()) {
    return "";
  }
  return template_content(pod);
}

std::string failed_wait_key(const Call& call, const Json& workload) {
  return "kubectl failed wait " + live_object_id(call, workload);
}

/// Kubernetes keeps no record of failed rollouts, so the run's own waits are the evidence.
bool has_failed_rollout(const Call& call, const Json& workload) {
  const bool has_wait_failed =
      call.recall(Memory::run, failed_wait_key(call, workload)) == workload_content(workload);
  return has_wait_failed && text_at(workload, "/spec/updateStrategy/type") != "OnDelete" &&
         !rollout_of(workload).is_done;
}

/// `workload` is null for a creation.
Task<void> begin_revision(Call& call, std::string id, Json workload) {
  tool::RunChange change;
  if (!workload.is_null()) {
    change.found = live_revision(call, workload);
    change.good = change.found;
  }
  tool::RunChanges changes(call, std::move(id));
  co_await changes.begin(std::move(change));
}

void finish_revision(Call& call, const Json& workload) {
  tool::RunChanges changes(call, live_object_id(call, workload));
  const tool::ObjectRevision live = live_revision(call, workload);
  if (!changes.all().empty()) {
    const bool is_changed = changes.all().back().found.content != live.content;
    changes.finish(is_changed ? std::optional(live) : std::nullopt);
  }
}

void add_owners(const Call& call, const Json& workload, DeploymentChange& change) {
  const std::string space = text_at(workload, "/metadata/namespace");
  for (const Json& owner : at_path(workload, "/metadata/ownerReferences")) {
    change.owners.push_back(
        deployment_id(call, space, kind_name_of(owner), text_at(owner, "/name")));
  }
  const Json annotations = at_path(workload, "/metadata/annotations");
  const std::string release = string_field(annotations, "meta.helm.sh/release-name");
  if (!release.empty()) {
    const std::string home = string_field(annotations, "meta.helm.sh/release-namespace");
    change.owners.push_back(deployment_id(call, home, kReleaseKind, release));
  }
}

DeploymentChange workload_change(const Call& call, const Json& workload) {
  const std::string space = text_at(workload, "/metadata/namespace");
  const std::string name = text_at(workload, "/metadata/name");
  DeploymentChange change = change_in_namespace(call, space);
  change.id = live_object_id(call, workload);
  change.name = fmt::format("{} {} in namespace {}", text_at(workload, "/kind"), name, space);
  change.is_partial = call.has("patch");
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

/// Sets `problem` if the read fails.
Task<std::vector<Json>> selected_workloads(Call& call, tool::Command command,
                                           std::string& problem) {
  LiveSelection selection = co_await try_read_selection(call, std::move(command));
  if (selection.error) {
    problem = selection.error->message;
  }
  std::erase_if(selection.objects,
                [](const Json& object) { return !has_rollouts(kind_name_of(object)); });
  co_return std::move(selection.objects);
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

tool::ObjectRevision live_revision(const Call& call, const Json& workload) {
  const std::string content = workload_content(workload);
  return {revision_number(text_at(workload, kRevisionAnnotation)), content, content,
          !has_failed_rollout(call, workload)};
}

Task<void> note_failed_wait(Call& call, Json object) {
  if (has_rollouts(kind_name_of(object))) {
    const Json content = workload_content(object);
    co_await call.remember(Memory::run, failed_wait_key(call, object), content);
  }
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
  // A role may permit scaling alone. It then permits no rollback, which needs no record.
  if (selection.error && selection.error->code != Code::kubernetes_forbidden) {
    call.warn("unread_workload",
              fmt::format("cannot read {}, so a later rollout_undo without a revision may go back "
                          "one revision, although this call has kept the pod template: {}",
                          object_of(call), selection.error->message));
  }
  for (const Json& workload : selection.objects) {
    co_await note_kept_template(call, workload);
  }
}

Task<void> WorkloadChanges::begin(tool::Command command) {
  DeploymentLog* log = call_.deployments();
  if (log == nullptr) {
    co_return;
  }
  has_begun_ = true;
  command_ = std::move(command);
  before_ = co_await selected_workloads(call_, command_, read_problem_);
  for (const Json& workload : before_) {
    DeploymentChange change = workload_change(call_, workload);
    change.before = workload_content(workload);
    co_await begin_revision(call_, change.id, workload);
    co_await log->begin(std::move(change));
  }
}

Task<void> WorkloadChanges::finish(bool may_have_changed) {
  if (!has_begun_) {
    co_return;
  }
  std::set<std::string> existed;
  for (const Json& workload : before_) {
    existed.insert(live_object_id(call_, workload));
  }
  const bool is_before_complete = read_problem_.empty();
  std::vector<Json> after = before_;
  if (may_have_changed) {
    after = co_await selected_workloads(call_, command_, read_problem_);
  }
  for (const Json& workload : after) {
    if (!existed.contains(live_object_id(call_, workload))) {
      DeploymentChange creation = workload_change(call_, workload);
      if (is_before_complete) {
        co_await begin_revision(call_, creation.id, nullptr);
      }
      co_await call_.deployments()->begin(std::move(creation));
    }
    finish_workload_change(call_, workload);
  }
}

void WorkloadChanges::report_failed_read() const {
  if (!read_problem_.empty()) {
    call_.announce("note: cannot read the objects, so a resume may not notice their rollback: " +
                   read_problem_);
  }
}

void finish_workload_change(Call& call, const Json& workload) {
  if (DeploymentLog* log = call.deployments()) {
    log->finish(live_object_id(call, workload), workload_content(workload));
    finish_revision(call, workload);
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
