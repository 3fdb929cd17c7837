#include "modules/kubectl/job_status.h"

#include <algorithm>

#include "modules/kubectl/describe.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/events.h"
#include "modules/kubectl/pod_watch.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

bool has_job_condition(const Json& job, const char* type) {
  return text_at(named_condition(job, type), "/status") == "True";
}

bool is_container_blocked(const Json& status) {
  const std::string reason = text_at(status, "/state/waiting/reason");
  return !reason.empty() && reason != "ContainerCreating" && reason != "PodInitializing";
}

bool is_pod_working(const Json& pod) {
  if (text_at(pod, "/status/phase") == "Failed" ||
      text_at(named_condition(pod, "PodScheduled"), "/status") == "False") {
    return false;
  }
  // One container can do its work while another cannot start.
  for (const Json& status : at_path(pod, "/status/containerStatuses")) {
    if (!at_path(status, "/state/running").is_null() ||
        number_at(status, "/state/terminated/exitCode", -1) == 0) {
      return true;
    }
  }
  return std::ranges::none_of(container_statuses(pod), is_container_blocked);
}

}  // namespace

bool is_job(const Json& object) {
  return kind_name_of(object) == "job.batch";
}

bool is_job_complete(const Json& job) {
  return has_job_condition(job, "Complete");
}

bool is_job_failed(const Json& job) {
  return has_job_condition(job, "Failed");
}

Task<bool> has_work_to_lose(Call& call, Json job) {
  if (is_job_failed(job) || has_job_condition(job, "FailureTarget")) {
    co_return false;
  }
  if (is_job_complete(job) || number_at(job, "/status/succeeded") > 0) {
    co_return true;
  }
  const Json pods = co_await pods_of_job(call, job);
  if (pods.empty()) {
    co_return pods.is_null() || number_at(job, "/status/active") > 0;
  }
  for (const Json& pod : pods) {
    Json events = Json::array();
    if (text_at(pod, "/status/phase") == "Pending" && call.has("namespace")) {
      events = co_await optional_events(call, text_at(pod, "/metadata/uid"));
    }
    if (is_pod_working(pod) && !lacks_volume(pod, events)) {
      co_return true;
    }
  }
  co_return false;
}

Task<Json> optional_events(Call& call, std::string uid) {
  std::vector<std::string> words{"get", "events", "--field-selector=involvedObject.uid=" + uid,
                                 "--output=json"};
  try {
    const Json found = co_await read_quietly(call, "get events", std::move(words), true);
    co_return found.at("items");
  } catch (const Error& error) {
    if (error.code != Code::kubernetes_forbidden) {
      throw;
    }
  }
  co_return Json::array();
}

bool lacks_volume(const Json& pod, const Json& events) {
  const auto is_waiting = [](const Json& status) {
    return !at_path(status, "/state/waiting").is_null();
  };
  const Json rows = event_rows(events);
  return !rows.empty() && text_at(rows.back(), "/reason") == "FailedMount" &&
         std::ranges::all_of(container_statuses(pod), is_waiting);
}

Task<Json> find_job(Call& call, std::string name) {
  return read_quietly(
      call, "get", {"get", "job.batch/" + std::move(name), "--ignore-not-found", "--output=json"},
      true);
}

Task<Json> pods_of_job(Call& call, Json job) {
  std::vector<std::string> words{"get",
                                 "pods",
                                 "--namespace=" + text_at(job, "/metadata/namespace"),
                                 "--selector=" + pod_selector_of(job),
                                 "--sort-by=.metadata.creationTimestamp",
                                 "--output=json"};
  try {
    const Json found = co_await read_quietly(call, "get pods", std::move(words), false);
    co_return found.at("items");
  } catch (const Error& error) {
    if (error.code != Code::kubernetes_forbidden) {
      throw;
    }
  }
  co_return nullptr;
}

Task<bool> may_patch_jobs(Call& call) {
  tool::Command command =
      command_of(call, {.name = "auth can-i", .words = {"auth", "can-i", "patch", "jobs.batch"}});
  command.logged = tool::Logged::nothing;
  command.accepted = {0, 1};
  const tool::Output ran = co_await run(call, std::move(command));
  if (ran.exit != 0 && !ran.out.starts_with("no")) {
    throw diagnose({"kubectl auth can-i", ran.out, ran.err, ran.exit});
  }
  co_return ran.exit == 0;
}

std::string job_command_text(const Call& call, std::string_view verb, const std::string& name) {
  return shown_kubectl(call).word(verb).word("job/" + name).text();
}

}  // namespace runbook::kubectl
