#include "modules/helm/watch.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>

#include "modules/helm/connection.h"
#include "modules/helm/history.h"
#include "modules/helm/record.h"
#include "modules/helm/workloads.h"
#include "modules/kubectl/pod_watch.h"
#include "modules/kubectl/waiting.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

using kubectl::text_at;
using std::chrono::milliseconds;

/// A poll starts three or more processes, so polls are rare while no pod fails. This interval and
/// the duration of a poll stay within the 15 seconds in which a failing pod must be reported.
constexpr milliseconds kPollInterval{12'000};
constexpr milliseconds kFirstPoll{9'000};
/// The least pause between polls. It applies once a pod fails, and with a short timeout, whose
/// error needs a recent cause.
constexpr milliseconds kShortPause{5'000};
constexpr std::chrono::minutes kShortTimeout{1};

/// A workload of the release that is not ready yet.
struct Unready {
  std::string why;  ///< "Deployment/web: pod web-1: …"
  std::string pod;
  Timestamp gives_up = 0;
  bool will_not_heal = false;
  bool is_job = false;
  bool blocks_update = false;
  bool is_failing = false;  ///< its pod has crashed before, or cannot get its image or a node
};

/// What does not roll out by itself, or was told to pause, is as it is to be.
kubectl::Progress progress_of(const Json& object) {
  try {
    const bool is_paused = kubectl::at_path(object, "/spec/paused") == Json(true);
    return is_paused ? kubectl::Progress{.is_done = true} : kubectl::rollout_of(object);
  } catch (const Error&) {
    return {.is_done = true};
  }
}

/// Returns the hooks that are Jobs or Pods.
std::vector<Json> job_hooks(const Json& record) {
  std::vector<Json> hooks;
  std::ranges::copy_if(kubectl::at_path(record, "/hooks"), std::back_inserter(hooks),
                       [](const Json& hook) {
                         const std::string kind = text_at(hook, "/kind");
                         return kind == "Job" || kind == "Pod";
                       });
  return hooks;
}

/// Finds the objects that helm is waiting for: a hook, or else the release's workloads.
class AwaitedObjects {
 public:
  /// `revision_before` is the newest revision before helm started.
  AwaitedObjects(Call& call, CancelPtr cancel, std::int64_t revision_before)
      : call_(call), cancel_(std::move(cancel)), revision_before_(revision_before) {}

  Task<std::vector<Json>> read() {
    ReleaseState state;
    if (may_have_hooks_) {
      state = co_await read_release_state(call_, cancel_);
    }
    std::vector<Json> awaited = co_await running_hooks(std::move(state.history));
    if (!awaited.empty() || call_.text("wait") == "no") {
      co_return awaited;
    }
    if (!state.workloads) {
      state.workloads = co_await workloads_of(call_, cancel_);
    }
    std::ranges::copy_if(*state.workloads, std::back_inserter(awaited),
                         [](const Json& object) { return !progress_of(object).is_done; });
    if (call_.flag("wait_for_jobs")) {
      const Json jobs = co_await workloads_of(call_, cancel_, "jobs");
      std::ranges::copy_if(jobs, std::back_inserter(awaited), is_unfinished_job);
    }
    co_return awaited;
  }

 private:
  /// Returns the unfinished Jobs and Pods of the hooks that helm has started for the pending
  /// revision. Hooks do not have the release's labels, so their names come from the record.
  Task<std::vector<Json>> running_hooks(std::vector<Revision> history) {
    std::vector<Json> objects;
    if (history.empty() || !history.back().is_pending()) {
      co_return objects;
    }
    const Json record = co_await record_of(call_, history.back(), cancel_);
    const std::vector<Json> hooks = job_hooks(record);
    // A rollback may start from a pending revision, and one after a failure has other hooks.
    const bool is_last =
        history.back().revision > revision_before_ && !call_.flag("rollback_on_failure");
    may_have_hooks_ = !is_last || record.is_null() || !hooks.empty();
    for (const Json& hook : hooks) {
      if (text_at(hook, "/last_run/phase") != "Running") {
        continue;
      }
      std::vector<std::string> words{"get", hook_name(hook), "--ignore-not-found", "--output=json"};
      Json object = co_await kubectl::read_quietly(call_, "get", std::move(words), true, cancel_);
      if (is_unfinished_job(object)) {
        objects.push_back(std::move(object));
      }
    }
    co_return objects;
  }

  Call& call_;
  CancelPtr cancel_;
  std::int64_t revision_before_;
  bool may_have_hooks_ = true;
};

class ReleaseWatch {
 public:
  explicit ReleaseWatch(Call& call)
      : call_(call),
        reads_(call.cancel()->child()),
        awaited_(call, reads_, call.intent().at("before").get<std::int64_t>()),
        pods_(call) {}

  /// Before helm begins: what it does not change may be broken already, and is no reason to end it.
  /// Returns the workloads, or nullopt if they cannot be read.
  Task<std::optional<Json>> look_before() {
    try {
      const Json all = co_await workloads_before_change(call_);
      for (const Json& object : all) {
        generations_[text_at(object, "/metadata/uid")] =
            kubectl::number_at(object, "/metadata/generation");
      }
      co_return std::make_optional(all);
    } catch (const Error& error) {
      say_unseen(error);
    }
    co_return std::nullopt;
  }

  /// Until `looking` is cancelled. Cancels `helm` where it waits in vain.
  Task<void> look_on(CancelPtr looking, CancelPtr helm, Latch& over) {
    Loop& loop = call_.host().loop;
    const bool is_short = call_.duration_or("timeout", {}) < kShortTimeout;
    milliseconds pause = is_short ? kShortPause : kFirstPoll;
    try {
      while (!unready_.will_not_heal) {
        co_await loop.sleep(pause, looking);
        const auto next = loop.clock().steady() + kPollInterval;
        pause = kShortPause;
        try {
          co_await look();
          if (!is_short && !unready_.is_failing) {
            pause = std::max(pause, std::chrono::ceil<milliseconds>(next - loop.clock().steady()));
          }
        } catch (const Error& error) {
          // Helm deletes the record of a failed install if it is told to roll back.
          if (!error.transient && error.code != Code::kubernetes_not_found) {
            throw;
          }
        }
      }
      helm->request(CancelReason::timeout);
    } catch (const Cancelled&) {
      // helm has ended
    } catch (const Error& error) {
      say_unseen(error);
    }
    over.open();
  }

  /// Ends the commands of a poll that is under way.
  void cancel_poll() { reads_->request(CancelReason::sibling); }

  const Unready& unready() const { return unready_; }

 private:
  /// Who may upgrade a release need not be allowed to list pods.
  void say_unseen(const Error& error) {
    call_.log(Stream::err,
              "cannot monitor the resources that helm is waiting for: " + error.message);
  }

  Task<void> look() {
    const std::vector<Json> all = co_await awaited_.read();
    Unready worst;
    for (const Json& object : all) {
      if (!worst.will_not_heal) {
        Unready unready = co_await explained(object);
        if (worst.why.empty() || unready.will_not_heal ||
            (unready.is_failing && !worst.is_failing)) {
          worst = std::move(unready);
        }
      }
    }
    if (worst.why != unready_.why) {
      call_.waits(worst.why, worst.gives_up);
      if (!worst.why.empty()) {
        call_.log(Stream::out, "waiting for " + worst.why);
      }
    }
    // The last problem of a workload is kept for the error, because a rollback removes its pods.
    if (!worst.why.empty() || unready_.is_job) {
      unready_ = std::move(worst);
    }
  }

  Task<Unready> explained(Json object) {
    const std::string name = object_name(object);
    const auto before = generations_.find(text_at(object, "/metadata/uid"));
    const bool is_changed = before == generations_.end() ||
                            before->second != kubectl::number_at(object, "/metadata/generation");
    std::vector<kubectl::PodProblem> problems = co_await pods_.problems_of(object, reads_);
    const bool is_job = is_unfinished_job(object);
    if (problems.empty()) {
      const std::string why = is_job ? "not completed yet" : progress_of(object).why;
      co_return Unready{.why = fmt::format("{}: {}", name, why), .is_job = is_job};
    }
    kubectl::PodProblem worst = std::move(problems.front());
    // A Job limits its own retries with backoffLimit.
    const bool has_limit = is_changed && !(is_job && worst.has_crashed);
    Unready unready{.pod = worst.pod,
                    .gives_up = has_limit ? worst.gives_up : 0,
                    .will_not_heal = has_limit && worst.will_not_heal,
                    .is_job = is_job,
                    .blocks_update = worst.blocks_update,
                    .is_failing = worst.has_crashed || worst.restarts > 0 || worst.gives_up != 0};
    const std::string sentence = co_await pods_.sentence(std::move(worst), reads_);
    unready.why = fmt::format("{}: {}", name, sentence);
    co_return unready;
  }

  Call& call_;
  CancelPtr reads_;  ///< of the polls
  AwaitedObjects awaited_;
  kubectl::PodWatch pods_;
  std::map<std::string, std::int64_t> generations_;  ///< by uid, before helm began
  Unready unready_;
};

Error with_reason(const Call& call, Error error, const std::string& name, const Unready& unready) {
  if (unready.will_not_heal) {
    error = Error(Code::kubernetes_will_not_heal,
                  fmt::format("{}: gave up waiting for {}", name, unready.why));
  } else if (error.code == Code::kubernetes_not_ready && !unready.why.empty()) {
    error.message = fmt::format("{}: waited {} for {}", name,
                                format_duration(call.duration_or("timeout", {})), unready.why);
  } else {
    return error;
  }
  if (!unready.pod.empty()) {
    error.hint = kubectl::pod_hint(typed_kubectl(call, call.text("namespace")), unready.pod,
                                   unready.blocks_update);
  }
  return error;
}

}  // namespace

Task<WatchedRun> run_watched(Call& call, const tool::Tool& tool, tool::Command command) {
  const std::string name = "helm " + command.name;
  ReleaseWatch watch(call);
  Latch over(call.host().loop);
  const CancelPtr looking = call.cancel()->child();
  const CancelPtr helm = call.cancel()->child();
  command.cancel = helm;
  std::optional<Json> before;
  if (call.text("wait") != "no") {
    before = co_await watch.look_before();
  }
  if (before || call.text("wait") == "no") {
    call.host().loop.spawn(watch.look_on(looking, helm, over));
  } else {
    over.open();
  }
  std::optional<Error> error;
  bool was_cancelled = false;
  try {
    co_await tool::run(call, tool, std::move(command));
  } catch (const Error& failure) {
    error = failure;
  } catch (const Cancelled&) {
    was_cancelled = true;
  }
  looking->request(CancelReason::sibling);
  if (!error) {  // after a failure, the poll may still find its cause
    watch.cancel_poll();
  }
  co_await over.wait(nullptr);
  call.waits({}, 0);
  if (was_cancelled && call.cancel()->requested()) {
    throw Cancelled(call.cancel()->reason());
  }
  if (was_cancelled) {
    error = Error(Code::kubernetes_will_not_heal, name);
  }
  if (error) {
    error = with_reason(call, std::move(*error), name, watch.unready());
  }
  co_return WatchedRun{std::move(error), std::move(before)};
}

Task<std::vector<std::string>> unready_of(Call& call, std::optional<Json> workloads) {
  std::vector<std::string> unready;
  if (call.text("wait") == "no") {
    co_return unready;
  }
  try {
    if (!workloads) {
      workloads = co_await workloads_of(call);
    }
    for (const Json& object : *workloads) {
      if (!progress_of(object).is_done) {
        unready.push_back(object_name(object));
      }
    }
  } catch (const Error& error) {
    if (error.transient) {
      throw;
    }
    // who may not see it was told so when helm began
  }
  co_return unready;
}

Task<void> wait_until_ready(Call& call, std::vector<std::string> workloads) {
  if (workloads.empty()) {
    co_return;
  }
  kubectl::Goal goal{.aim = "the workloads of release " + call.text("release") + " to be ready",
                     .kind = "deployments",
                     .words = std::move(workloads),
                     .look = progress_of};
  co_await kubectl::wait_for(call, std::move(goal));
}

Task<std::string> problem_of(Call& call, std::string object) {
  std::vector<std::string> words{"get", object, "--output=json"};
  try {
    Json found = co_await kubectl::read_quietly(call, "get", std::move(words), true);
    kubectl::PodWatch pods(call);
    std::vector<kubectl::PodProblem> problems = co_await pods.problems_of(std::move(found));
    if (!problems.empty()) {
      co_return co_await pods.sentence(std::move(problems.front()));
    }
  } catch (const Error&) {
    // gone, or not to be seen: helm's own words are there
  }
  co_return "";
}

}  // namespace runbook::helm
