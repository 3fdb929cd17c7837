#include "modules/kubectl/workload_history.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/text/shown_text.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/words.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {
namespace {

std::string failed_wait_key(const Call& call, const Json& workload) {
  return "kubectl failed wait " + live_object_id(call, workload);
}

/// A wait gives up before the progress deadline, which only a Deployment has.
bool has_failed_wait(const Call& call, const Json& workload) {
  return call.recall(Memory::run, failed_wait_key(call, workload)) == workload_content(workload) &&
         text_at(workload, "/spec/updateStrategy/type") != "OnDelete" &&
         !rollout_of(workload).is_done;
}

/// A complete rollout stops all older pods. So a revision without pods has never completed if an
/// older one still serves.
void rate_revisions(const Json& workload, WorkloadHistory& history) {
  const std::string late = late_replica_set(workload);
  bool older_serves = false;
  for (const Revision& revision : history.revisions) {
    const bool is_late = !late.empty() && revision.name == late;
    bool is_good = !is_late && (revision.is_serving || !older_serves);
    if (revision.number == history.live.number) {
      history.live.is_good &= !is_late;
      is_good = history.live.is_good;
    }
    history.rated.push_back({revision.number, revision.content, revision.content, is_good});
    older_serves |= revision.is_serving;
  }
}

}  // namespace

std::string workload_content(const Json& workload) {
  const Json pod = at_path(workload, "/spec/template");
  if (pod.is_null() || !text_at(workload, "/metadata/deletionTimestamp").empty()) {
    return "";
  }
  return template_content(pod);
}

tool::ObjectRevision live_revision(const Call& call, const Json& workload) {
  const std::string content = workload_content(workload);
  return {revision_number(text_at(workload, kRevisionAnnotation)), content, content,
          !has_failed_wait(call, workload)};
}

Task<void> note_failed_wait(Call& call, Json object) {
  if (has_rollouts(kind_name_of(object))) {
    const Json content = workload_content(object);
    co_await call.remember(Memory::run, failed_wait_key(call, object), content);
  }
}

std::string late_replica_set(const Json& workload) {
  const Json condition = named_condition(workload, "Progressing");
  return text_at(condition, "/reason") == "ProgressDeadlineExceeded"
             ? quoted_after(text_at(condition, "/message"), "ReplicaSet \"")
             : "";
}

Task<WorkloadHistory> read_workload_history(Call& call, Json workload) {
  const std::string space = text_at(workload, "/metadata/namespace");
  std::vector<std::string> words{"get", keeper_of(workload), "--namespace=" + space,
                                 "--selector=" + pod_selector_of(workload), "--output=json"};
  tool::Command command =
      command_of(call, {.name = "get", .words = std::move(words), .is_namespaced = false});
  const Json found = co_await read_json(call, std::move(command));
  WorkloadHistory history{
      live_revision(call, workload), revisions_of(workload, at_path(found, "/items")), {}};
  // The controller creates a revision only a moment after the change of its template.
  const Revision newest = history.revisions.empty() ? Revision() : history.revisions.back();
  const bool is_listed = newest.print == template_print(at_path(workload, "/spec/template"));
  history.live.number = newest.number + (is_listed ? 0 : 1);
  rate_revisions(workload, history);
  co_return history;
}

std::string rollout_command_text(const Call& call, const std::string& verb, const Json& workload) {
  std::string text = "kubectl";
  for (const char* option : {"kubeconfig", "context"}) {
    text += call.has(option) ? fmt::format(" --{}={}", option, shell_word(call.text(option))) : "";
  }
  return fmt::format("{} --namespace={} rollout {} {}/{}", text,
                     text_at(workload, "/metadata/namespace"), verb, kind_name_of(workload),
                     text_at(workload, "/metadata/name"));
}

}  // namespace runbook::kubectl
