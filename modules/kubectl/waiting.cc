#include "modules/kubectl/waiting.h"

#include <fmt/core.h>

#include <algorithm>
#include <exception>

#include "engine/module/planned_wait.h"
#include "modules/declaration.h"
#include "modules/kubectl/concurrent_reads.h"
#include "modules/kubectl/job_status.h"
#include "modules/kubectl/object_watch.h"
#include "modules/kubectl/pod_diagnosis.h"
#include "modules/kubectl/pod_watch.h"
#include "modules/kubectl/recreated_jobs.h"
#include "modules/kubectl/revisions.h"
#include "modules/kubectl/workload.h"
#include "modules/kubectl/workload_history.h"

namespace runbook::kubectl {

namespace {

using std::chrono::milliseconds;

constexpr std::size_t kMostTroubles = 20;  ///< in the detail of an error

/// What one look at the cluster told.
struct Looked {
  GoalProgress together;
  std::vector<PodProblem> problems;
  bool is_from_watch = false;  ///< then `problems` may be from an earlier look

  bool is_hopeless() const {
    return together.progress.is_over || (!problems.empty() && problems.front().will_not_heal);
  }
  bool has_started() const {
    return !together.objects.empty() &&
           std::ranges::all_of(problems,
                               [](const PodProblem& problem) { return problem.has_started; });
  }
};

/// kubectl takes `.status.phase` without its braces, too; in a range they must be there.
std::string in_braces(const std::string& expression) {
  if (expression.starts_with('{')) {
    return expression;
  }
  return (expression.starts_with('.') ? "{" : "{.") + expression + "}";
}

/// After a rollback, a Deployment keeps the condition ProgressDeadlineExceeded until its pods make
/// progress. The condition names the ReplicaSet that timed out.
Task<bool> is_deadline_of_earlier_rollout(Call& call, Json deployment) {
  const std::string name = late_replica_set(deployment);
  if (name.empty()) {
    co_return false;
  }
  std::vector<std::string> words{"get", "replicaset.apps/" + name, "--ignore-not-found",
                                 "--output=json"};
  try {
    const Json late = co_await read_quietly(call, "get", std::move(words), true);
    co_return template_print(at_path(late, "/spec/template")) !=
        template_print(at_path(deployment, "/spec/template"));
  } catch (const Error& error) {
    if (error.code != Code::kubernetes_forbidden) {
      throw;
    }
  }
  co_return false;
}

class Wait {
 public:
  Wait(Call& call, Goal goal)
      : call_(call),
        goal_(std::move(goal)),
        clock_(call.host().loop.clock()),
        timeout_(call.duration_or("timeout", std::chrono::minutes{10})),
        deadline_(clock_.steady() + timeout_),
        gives_up_(clock_.now() + timeout_.count()) {}

  Task<Json> until_there() {
    Json objects;
    std::exception_ptr failure;
    try {
      objects = co_await look_until_done();
    } catch (...) {  // rethrown when the watch has ended
      failure = std::current_exception();
    }
    co_await watch_.stop();
    if (failure) {
      std::rethrow_exception(failure);
    }
    co_return objects;
  }

  Task<Json> until_started(std::function<Task<AttemptResult>()> attempt) {
    for (;;) {
      std::optional<AttemptResult> tried;
      try {
        tried = co_await attempt();
      } catch (const Error& error) {
        if (!is_not_yet(error)) {
          throw;
        }
      }
      if (tried && tried->is_sure) {
        co_return std::move(tried->result);
      }
      Looked looked = co_await look_if_it_answers();
      if (tried && looked.has_started()) {
        co_return std::move(tried->result);
      }
      co_await rest(std::move(looked));
    }
  }

 private:
  Task<Json> look_until_done() {
    for (;;) {
      round_ = call_.cancel()->child();
      try {
        Looked looked = co_await look_if_it_answers();
        if (looked.together.progress.is_done) {
          co_return std::move(looked.together.objects);
        }
        co_await rest(std::move(looked));
      } catch (const Cancelled&) {
        if (call_.cancel()->requested()) {
          throw;
        }
      }
    }
  }

  /// Who follows what is printed waits for the pod, too. Nothing was done so far.
  bool is_not_yet(const Error& error) const {
    return error.effect == EffectDone::none &&
           ((error.code == Code::kubernetes_not_ready && error.transient) ||
            (error.code == Code::kubernetes_not_found && call_.flag("follow")));
  }

  /// Until the next look; throws where there will be none.
  Task<void> rest(Looked looked) {
    if (call_.is_dry_run() && !looked.is_hopeless()) {
      const std::string why = co_await why_of(looked);
      skip_wait(fmt::format("would wait for {}: {}", goal_.aim, why));
    }
    // Only a plain read can end in a timeout, because the watch may have stalled.
    if (looked.is_hopeless() || (is_late() && !looked.is_from_watch)) {
      co_await watch_.stop();
      round_ = call_.cancel();
      const Error error = co_await given_up(std::move(looked));
      throw error;
    }
    co_await tell(looked);
    co_await call_.host().loop.sleep(diagnosis_.pause(), round_);
  }

  bool is_late() const { return clock_.steady() >= deadline_; }

  /// A cluster that does not answer is one that is not as wanted yet.
  Task<Looked> look_if_it_answers() {
    try {
      co_return co_await look();
    } catch (const Error& error) {
      if (!error.transient) {
        throw;
      }
      co_return Looked{.together = {.progress = {.why = error.message}}};
    }
  }

  Task<Looked> look() {
    Looked looked{.is_from_watch = watch_.is_reliable() && !is_late()};
    if (looked.is_from_watch) {
      looked.together = seeker_.judge(watch_.objects());
    } else {
      looked.together = co_await read_progress();
    }
    if (looked.together.progress.is_over) {
      const bool is_stale = co_await is_deadline_of_earlier_rollout(call_, looked.together.missing);
      if (is_stale) {
        looked.together.progress = {.why = "the new rollout has not made progress yet"};
      }
    }
    const bool has_pods = goal_.is_start || text_at(looked.together.missing, "/kind") != "Service";
    if (!looked.together.progress.is_done && !looked.together.progress.is_over && has_pods) {
      co_await explain(looked);
    }
    co_return looked;
  }

  Task<GoalProgress> read_progress() {
    Json objects = co_await objects_now();
    if (goal_.path) {
      std::vector<Task<void>> reads;
      for (Json& object : objects) {
        reads.push_back(add_value(object, in_braces(goal_.path->expression)));
      }
      co_await read_concurrently(call_.host().loop, std::move(reads));
    }
    GoalProgress together = seeker_.judge(objects);
    const bool has_ended = together.progress.is_done || together.progress.is_over || is_late();
    if (!has_ended && !goal_.is_start && !call_.is_dry_run()) {
      watch_.follow(objects);
    }
    co_return together;
  }

  Task<Json> objects_now() {
    std::vector<std::string> words{"get"};
    words.insert(words.end(), goal_.words.begin(), goal_.words.end());
    words.emplace_back("--output=json");
    if (goal_.is_absence) {
      words.emplace_back("--ignore-not-found");
    }
    Json found;
    try {
      found =
          co_await read_quietly(call_, "get", std::move(words), is_namespaced(call_, goal_.kind));
    } catch (const Error& error) {
      if (error.code != Code::kubernetes_not_found) {
        throw;
      }
    }
    if (found.contains("items")) {
      co_return found.at("items");
    }
    Json objects = Json::array();
    if (!found.is_null()) {
      objects.push_back(std::move(found));
    }
    co_return objects;
  }

  Task<void> explain(Looked& looked) {
    if (!looked.is_from_watch || diagnosis_.is_due()) {
      co_await diagnosis_.refresh(looked.together.missing, round_);
    }
    looked.problems = diagnosis_.problems_of(looked.together.missing);
    if (!diagnosis_.refusal().empty()) {
      looked.together.progress.why += "; cannot determine the cause: " + diagnosis_.refusal();
    }
  }

  Task<void> add_value(Json& object, std::string expression) {
    const std::string name =
        fmt::format("{}/{}", kind_name_of(object), text_at(object, "/metadata/name"));
    tool::Command command = command_of(
        call_, {.name = "get",
                .words = {"get", name, "--output=jsonpath=" + expression, "--ignore-not-found"},
                .is_namespaced = is_namespaced(call_, goal_.kind)});
    if (const std::string space = text_at(object, "/metadata/namespace");
        call_.flag("all_namespaces") && !space.empty()) {
      command.arguments.push_back("--namespace=" + space);
    }
    command.logged = tool::Logged::nothing;
    const tool::Output ran = co_await tool::run(call_, program(), std::move(command));
    object["value"] = ran.out;
  }

  Task<std::string> why_of(const Looked& looked) {
    const std::string& own = looked.together.progress.why;
    if (looked.problems.empty()) {
      co_return own;
    }
    const std::string worst = co_await pods_.sentence(looked.problems.front(), round_);
    const std::size_t others = looked.problems.size() - 1;
    co_return fmt::format("{}{}; {}", worst,
                          others == 0 ? "" : fmt::format(" (and {} more)", others), own);
  }

  /// Said again where it changed.
  Task<void> tell(const Looked& looked) {
    const std::string why = co_await why_of(looked);
    const Timestamp first = looked.problems.empty() || looked.problems.front().gives_up == 0
                                ? gives_up_
                                : std::min(gives_up_, looked.problems.front().gives_up);
    call_.waits(why, first);
    if (why != told_) {
      told_ = why;
      call_.log(Stream::out, "waiting: " + why);
    }
  }

  Task<Error> given_up(Looked looked) {
    const std::string why = co_await why_of(looked);
    co_await note_failed_wait(call_, looked.together.missing);
    Error error =
        looked.is_hopeless()
            ? Error(Code::kubernetes_will_not_heal,
                    fmt::format("gave up waiting for {}: {}", goal_.aim, why))
            : Error(Code::kubernetes_not_ready,
                    fmt::format("waited {} for {}: {}", format_duration(timeout_), goal_.aim, why));
    if (!looked.problems.empty()) {
      const PodProblem& worst = looked.problems.front();
      error.hint = pod_hint(fmt::format("kubectl --context={} --namespace={}",
                                        call_.text("context"), call_.text("namespace")),
                            worst.pod, worst.blocks_update);
    }
    if (looked.problems.size() > 1) {
      Json lines = Json::array();
      for (std::size_t i = 0; i < std::min(looked.problems.size(), kMostTroubles); ++i) {
        lines.push_back(co_await pods_.sentence(looked.problems[i]));
      }
      error.detail["lines"] = std::move(lines);
    }
    if (is_job(looked.together.missing) && is_job_failed(looked.together.missing)) {
      advise_on_failed_job(call_, text_at(looked.together.missing, "/metadata/name"), error);
    }
    co_return error.with_effect(EffectDone::none);
  }

  Call& call_;
  Goal goal_;
  GoalJudge seeker_{goal_};
  PodWatch pods_{call_};
  PodDiagnosis diagnosis_{call_, pods_};
  /// The watch cancels it to cut a diagnosis or a pause short.
  CancelPtr round_ = call_.cancel();
  ObjectWatch watch_{call_, goal_, seeker_, [this] { round_->request(CancelReason::sibling); }};
  Clock& clock_;
  milliseconds timeout_;
  std::chrono::steady_clock::time_point deadline_;
  Timestamp gives_up_;
  std::string told_;
};

/// Once it has ended the views do not show any more why it waits.
Task<Json> shown_waiting(Call& call, Task<Json> work) {
  try {
    Json found = co_await std::move(work);
    call.waits({}, 0);
    co_return found;
  } catch (const Error&) {
    call.waits({}, 0);
    throw;
  }
}

}  // namespace

std::vector<Option> with_waiting(std::vector<Option> own) {
  own.push_back(with_fallback(
      {"timeout", Type::duration, Required::no, "timeout for the whole wait"}, "10m"));
  own.push_back(with_fallback({"every", Type::duration, Required::no, "polling interval"}, "2s"));
  add_limits(own);
  return with_namespace(std::move(own));
}

Task<Json> wait_for(Call& call, Goal goal) {
  Wait wait(call, std::move(goal));
  Task<Json> work = wait.until_there();
  co_return co_await shown_waiting(call, std::move(work));
}

Task<Json> once_started(Call& call, std::string object,
                        std::function<Task<AttemptResult>()> attempt) {
  const bool is_one = !object.starts_with('-');
  Goal goal{.aim = "a container of " + (is_one ? object : call.text("selector")) + " to run",
            .kind = is_one ? kind_of(object) : "pods",
            .words = {object},
            .is_start = true,
            .look = [](const Json&) { return Progress{.why = "not running yet"}; }};
  if (!is_one) {
    goal.words.insert(goal.words.begin(), "pods");
  }
  Wait wait(call, std::move(goal));
  Task<Json> work = wait.until_started(std::move(attempt));
  co_return co_await shown_waiting(call, std::move(work));
}

}  // namespace runbook::kubectl
