#include "modules/kubectl/job_watch.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "modules/kubectl/events.h"
#include "modules/kubectl/job_log.h"
#include "modules/kubectl/job_status.h"
#include "modules/kubectl/pod_watch.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

/// The kubelet ends a sidecar when the other containers have exited, so its exit code is no cause.
bool is_sidecar(const Json& pod, const std::string& container) {
  const Json all = at_path(pod, "/spec/initContainers");
  return std::any_of(all.begin(), all.end(), [&container](const Json& one) {
    return text_at(one, "/name") == container && text_at(one, "/restartPolicy") == "Always";
  });
}

/// Returns whether the pod lacks a Secret or a ConfigMap, for example.
bool is_misconfigured(const Json& pod) {
  return std::ranges::any_of(container_statuses(pod), [](const Json& status) {
    return text_at(status, "/state/waiting/reason") == "CreateContainerConfigError";
  });
}

class JobWatch {
 public:
  JobWatch(Call& call, std::string name, std::string uid)
      : call_(call), name_(std::move(name)), uid_(std::move(uid)) {}

  Task<JobEnd> until_finished() {
    const std::chrono::milliseconds timeout = call_.duration_or("timeout", {});
    const std::chrono::milliseconds interval = call_.duration_or("every", {});
    const auto deadline = clock_.steady() + timeout;
    const Timestamp gives_up = clock_.now() + timeout.count();
    for (;;) {
      std::string why;
      try {
        JobEnd end;
        end.job = co_await read_job();
        if (is_job_failed(end.job)) {
          end.failure = failure_of(end.job);
          end.has_lost_pod = has_lost_pod(end.job);
          end.may_list_pods = !pods_.is_null();
        }
        if (end.job.is_null() || end.failure || is_job_complete(end.job)) {
          co_return end;
        }
        why = co_await explain(end.job);
      } catch (const Error& error) {
        if (!error.transient) {
          throw;
        }
        why = error.message;
      }
      if (clock_.steady() >= deadline) {
        throw Error(
            Code::kubernetes_not_ready,
            fmt::format("waited {} for job/{}: {}", format_duration(timeout), name_, why),
            "the Job was not stopped. To keep waiting for it: runbook resume; to stop it: " +
                job_command_text(call_, "delete", name_));
      }
      call_.waits(fmt::format("job/{}: {}", name_, why), gives_up);
      co_await call_.host().loop.sleep(interval, call_.cancel());
    }
  }

 private:
  /// Returns the Job, or null. Its pods are read after it, so a finished Job's log is complete.
  Task<Json> read_job() {
    Json job = co_await find_job(call_, name_);
    if (text_at(job, "/metadata/uid") != uid_) {
      co_return nullptr;
    }
    if (!pods_.is_null()) {
      pods_ = co_await pods_of_job(call_, job);
      if (pods_.is_null()) {
        call_.warn("unreadable_job_log",
                   fmt::format("cannot read the log of job/{}: no permission to list pods", name_));
      }
    }
    for (const Json& pod : pods_) {
      co_await log_.copy(pod);
      note_failed_container(pod);
      has_seen_failure_ |= text_at(pod, "/status/phase") == "Failed" &&
                           text_at(pod, "/metadata/deletionTimestamp").empty();
    }
    co_return job;
  }

  /// With restartPolicy OnFailure, the controller deletes the pod before the Job has failed.
  void note_failed_container(const Json& pod) {
    for (const Json& status : container_statuses(pod)) {
      const Json ending = last_termination(status);
      if (number_at(ending, "/exitCode") != 0 && !is_sidecar(pod, text_at(status, "/name"))) {
        failed_pod_ = text_at(pod, "/metadata/name");
        failed_container_ = status;
        return;
      }
    }
  }

  /// With restartPolicy Never, a failed pod stays until the Job is deleted.
  bool has_lost_pod(const Json& job) const {
    return !has_seen_failure_ && text_at(job, "/spec/template/spec/restartPolicy") == "Never" &&
           text_at(named_condition(job, "Failed"), "/reason") == "BackoffLimitExceeded";
  }

  Error failure_of(const Json& job) {
    const Json condition = named_condition(job, "Failed");
    Error error(Code::kubernetes_job_failed,
                fmt::format("job/{} failed ({}): ", name_, text_at(condition, "/reason")));
    error.detail["job"] = name_;
    if (failed_pod_.empty()) {
      error.message += text_at(condition, "/message");
      return error;
    }
    const std::string container = text_at(failed_container_, "/name");
    const Json ending = last_termination(failed_container_);
    error.message += fmt::format("container {} of pod {} exited with code {}", container,
                                 failed_pod_, number_at(ending, "/exitCode"));
    for (const char* field : {"/reason", "/message"}) {
      const std::string text = text_at(ending, field);
      if (!text.empty() && text != "Error") {
        error.message += ": " + text;
      }
    }
    error.detail["exit"] = number_at(ending, "/exitCode");
    error.detail["lines"] = log_.last_lines(failed_pod_, container);
    return error;
  }

  Json pod_in_phase(const char* phase) const {
    const auto found = std::find_if(pods_.begin(), pods_.end(), [phase](const Json& pod) {
      return text_at(pod, "/status/phase") == phase;
    });
    return found == pods_.end() ? Json() : *found;
  }

  /// Returns why the Job has not finished. Throws if its pods have been unable to start for too
  /// long.
  Task<std::string> explain(Json job) {
    PodProblem problem;
    bool is_blocked = false;
    std::string why =
        fmt::format("pods: {} active, {} succeeded, {} failed", number_at(job, "/status/active"),
                    number_at(job, "/status/succeeded"), number_at(job, "/status/failed"));
    const Json pending = pod_in_phase("Pending");
    if (at_path(job, "/spec/suspend") == true) {
      why = "the Job is suspended";
    } else if (!pending.is_null() && pod_in_phase("Running").is_null()) {
      const Json events = co_await optional_events(call_, text_at(pending, "/metadata/uid"));
      const std::vector<PodProblem> problems =
          finder_.judge(Json::array({pending}), events, clock_.now());
      if (!problems.empty()) {
        problem = problems.front();
        why = problem.sentence();
      }
      is_blocked = is_misconfigured(pending) || lacks_volume(pending, events);
    } else if (pods_.empty() && number_at(job, "/status/active") == 0) {
      const Json events = co_await optional_events(call_, uid_);
      for (const Json& event : event_rows(events)) {
        if (text_at(event, "/reason") == "FailedCreate") {
          why = text_at(event, "/message");
          is_blocked = true;
        }
      }
    }
    if (!is_blocked) {
      unblocked_at_ = clock_.steady();
    }
    // The Job's backoffLimit decides about crashes.
    if ((problem.will_not_heal && !problem.has_crashed) ||
        (is_blocked && clock_.steady() - unblocked_at_ >= limits_of(call_).unschedulable)) {
      throw Error(
          Code::kubernetes_will_not_heal, fmt::format("job/{} cannot start: {}", name_, why),
          "fix the cause or the manifest, then runbook resume. The Job still exists, and starts "
          "as soon as it can; to prevent that: " +
              job_command_text(call_, "delete", name_));
    }
    co_return why;
  }

  Call& call_;
  std::string name_;
  std::string uid_;
  Clock& clock_ = call_.host().loop.clock();
  JobLog log_{call_};
  PodProblemFinder finder_{limits_of(call_)};
  Json pods_ = Json::array();      ///< null without permission to list them
  bool has_seen_failure_ = false;  ///< of a pod that was not being deleted
  std::string failed_pod_;
  Json failed_container_;  ///< its status
  std::chrono::steady_clock::time_point unblocked_at_ = clock_.steady();
};

}  // namespace

Task<JobEnd> watch_job(Call& call, std::string name, std::string uid) {
  JobWatch watch(call, std::move(name), std::move(uid));
  try {
    JobEnd end = co_await watch.until_finished();
    call.waits({}, 0);
    co_return end;
  } catch (const Error&) {
    call.waits({}, 0);
    throw;
  }
}

void record_job_end(const JobEnd& end, Json& intent) {
  if (end.has_lost_pod) {
    intent[end.may_list_pods ? "lost_pod" : "hidden_pods"] = true;
  }
  if (end.job.is_null() || end.has_lost_pod) {
    intent["outcome"] = "lost";
    return;
  }
  intent["outcome"] = end.failure ? "failed" : "complete";
  intent["succeeded"] = number_at(end.job, "/status/succeeded");
}

std::string lost_job_text(const Json& intent) {
  const std::string name = text_at(intent, "/name");
  if (intent.contains("hidden_pods")) {
    return fmt::format(
        "job/{} has failed, but without permission to list pods, runbook cannot tell whether a "
        "drain has deleted its pod after some or all of its work. If its program has failed, fix "
        "the cause, and mark the call not-done",
        name);
  }
  if (intent.contains("lost_pod")) {
    return fmt::format(
        "a pod of job/{} was deleted, for example by a drain, and may have done some or all of its "
        "work",
        name);
  }
  return fmt::format("job/{} was deleted or replaced before runbook saw its outcome", name);
}

}  // namespace runbook::kubectl
