#include "modules/nomad/rollout.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "modules/content_check.h"
#include "modules/declaration.h"
#include "modules/nomad/change.h"
#include "modules/nomad/deployed_job.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/reasons.h"

namespace runbook::nomad {

namespace {

using std::chrono::milliseconds;

constexpr milliseconds kTimeout = std::chrono::hours(1);
/// What nobody else judges, as a job without a deployment.
constexpr milliseconds kMustLast{10'000};
/// The plan had found a place; Nomad's own deadline begins when something is placed.
constexpr milliseconds kUnplaced{60'000};

/// The one before it on its node may still be ending.
std::string unstarted_text(const std::vector<Json>& allocations) {
  for (const Json& allocation : allocations) {
    if (string_field(allocation, "ClientStatus") == "pending") {
      return fmt::format("; {} on {} has not started yet",
                         one_line(string_field(allocation, "Name")),
                         one_line(string_field(allocation, "NodeName")));
    }
  }
  return {};
}

/// Names an allocation of an earlier version that is still shutting down. Empty if there is none.
std::string stopping_text(const JobVersion& version, const JobSnapshot& now) {
  for (const Json& allocation : now.allocations) {
    if (number_in(allocation, "JobVersion") < version.number &&
        string_field(allocation, "DesiredStatus") == "stop" &&
        string_field(allocation, "ClientStatus") == "running") {
      return fmt::format(
          "{} of version {} is still running on {}", one_line(string_field(allocation, "Name")),
          number_in(allocation, "JobVersion"), one_line(string_field(allocation, "NodeName")));
    }
  }
  return {};
}

Json result_with(const Agent& agent, const JobVersion& version, const std::string& status) {
  return {{"id", version.id},
          {"namespace", agent.space()},
          {"version", version.number},
          {"index", version.index},
          {"status", status}};
}

class Rollout {
 public:
  Rollout(Call& call, Agent& agent, JobVersion version, RolloutGoal goal)
      : call_(call),
        agent_(agent),
        submitted_(version),
        version_(std::move(version)),
        goal_(goal),
        clock_(call.host().loop.clock()),
        timeout_(call.duration_or("timeout", kTimeout)),
        begun_(clock_.steady()),
        gives_up_(clock_.now() + timeout_.count()) {}

  Task<Json> until_decided() {
    for (;;) {
      const Verdict verdict = co_await look();
      const bool is_decided = verdict.kind != Verdict::Kind::waits && has_lasted(verdict);
      if (is_decided && verdict.kind == Verdict::Kind::done) {
        co_return result_of(verdict);
      }
      if (is_decided || is_too_long(verdict)) {
        const Error error = co_await failure(verdict);
        throw error;
      }
      tell(verdict);
      co_await rest(verdict);
    }
  }

 private:
  /// A cluster that does not answer now is waited for like one that is not ready.
  Task<Verdict> look() {
    try {
      now_ = co_await look_at(agent_, version_.id);
      const Verdict verdict = compare_with_live_job(judge(version_, now_));
      if (verdict.kind != Verdict::Kind::done || goal_ == RolloutGoal::healthy) {
        co_return verdict;
      }
      co_return co_await complete_replacement(verdict);
    } catch (Error& error) {
      if (!error.transient) {
        throw error.with_effect(EffectDone::done);
      }
      co_return Verdict{.why = error.message};
    }
  }

  /// A version that was healthy counts only while the job still has its content. The outcome of a
  /// batch job is final.
  Verdict compare_with_live_job(Verdict verdict) {
    const Json live = now_.versions.empty() ? Json() : now_.versions.front();
    const bool is_superseded =
        verdict.kind == Verdict::Kind::failed && verdict.code == Code::nomad_changed;
    if ((verdict.kind != Verdict::Kind::done && !is_superseded) || verdict.status == "complete" ||
        runs_to_completion(live) || number_in(live, "JobModifyIndex") == version_.index) {
      return verdict;
    }
    if (version_.content.empty()) {
      return verdict;
    }
    const std::string content = job_content(live);
    const bool compares_counts = !version_.exact.empty() && !content.empty();
    tool::ContentCheck(compares_counts ? version_.exact : version_.content)
        .require(compares_counts ? digest_of(live) : content, Code::nomad_changed,
                 "job " + version_.id, agent_.command("job history -p", version_.id));
    version_.index = number_in(live, "JobModifyIndex");
    version_.number = number_in(live, "Version");
    return {.why = fmt::format("the job was scaled, and is now at version {}", version_.number)};
  }

  Task<Verdict> complete_replacement(Verdict verdict) {
    Verdict waiting{.why = stopping_text(version_, now_)};
    if (verdict.status == "needs_promotion") {
      Json body = {{"DeploymentID", verdict.deployment}, {"All", true}};
      std::string path = "/v1/deployment/promote/" + verdict.deployment;
      co_await agent_.send("PUT", std::move(path), std::move(body));
      waiting.why = "its healthy canaries were promoted";
    }
    co_return waiting.why.empty() ? verdict : waiting;
  }

  Task<void> rest(const Verdict& verdict) {
    std::string path = verdict.deployment.empty() ? job_path(version_.id, "/allocations")
                                                  : "/v1/deployment/" + verdict.deployment;
    bool has_failed = false;
    try {
      co_await agent_.await_change(std::move(path));
    } catch (const Error&) {  // the next look says what is wrong
      has_failed = true;
    }
    if (has_failed) {
      co_await call_.host().loop.sleep(milliseconds{1'000}, call_.cancel());
    }
  }

  /// Whether the verdict and its allocations have been the same for a while, without a restart.
  bool has_lasted(const Verdict& verdict) {
    const bool is_done = verdict.kind == Verdict::Kind::done;
    const milliseconds time =
        std::max(is_done ? call_.duration_or("watch", milliseconds{0}) : milliseconds{0},
                 verdict.must_last ? kMustLast : milliseconds{0});
    std::string running = verdict.why;
    for (const Json& allocation : allocations_of(version_, now_)) {
      running += string_field(allocation, "ID");
      for (const Json& state : field(allocation, "TaskStates")) {
        running += fmt::format(" {}", number_in(state, "Restarts"));
      }
    }
    if (running != running_) {
      running_ = running;
      runs_since_ = clock_.steady();
    }
    return clock_.steady() - runs_since_ >= time;
  }

  bool is_too_long(const Verdict& verdict) {
    const auto now = clock_.steady();
    if (verdict.unplaced.empty()) {
      placed_at_ = now;
    }
    const bool is_unplaced =
        now - std::max(placed_at_, begun_) >= call_.duration_or("wait_for_nodes", kUnplaced);
    return is_unplaced || now - begun_ >= timeout_;
  }

  void tell(const Verdict& verdict) {
    std::string why = verdict.why.empty() ? "running; monitoring for restarts" : verdict.why;
    const std::vector<TaskProblem> problems = problems_of(allocations_of(version_, now_));
    why += problems.empty() ? unstarted_text(allocations_of(version_, now_))
                            : "; " + problems.front().sentence;
    call_.waits(why, gives_up_);
    if (why != told_) {
      told_ = why;
      call_.log(Stream::out, "waiting: " + why);
    }
  }

  Json result_of(const Verdict& verdict) const {
    Json result = result_with(agent_, submitted_, verdict.status);
    if (!verdict.deployment.empty()) {
      result["deployment"] = verdict.deployment;
    }
    return result;
  }

  /// After a revert the failed allocations have been replaced by those of the restored version.
  std::vector<TaskProblem> problems_explaining(const Verdict& verdict) const {
    std::vector<TaskProblem> problems = problems_of(allocations_of(version_, now_));
    if (problems.empty() && verdict.kind == Verdict::Kind::failed) {
      problems = problems_of(all_allocations_of(version_, now_));
    }
    return problems;
  }

  Task<Error> failure(const Verdict& verdict) {
    const std::string which = fmt::format("version {} of job {}", version_.number, version_.id);
    Error error(verdict.code, fmt::format("{} is not running: {}", which, verdict.why));
    if (verdict.kind == Verdict::Kind::waits || verdict.kind == Verdict::Kind::done) {
      const bool is_unplaced = !verdict.unplaced.empty();
      error = Error(
          is_unplaced ? Code::nomad_unplaceable : Code::nomad_timed_out,
          fmt::format(
              "{} is registered, but not ready after {}: {}", which,
              format_duration(std::chrono::duration_cast<milliseconds>(clock_.steady() - begun_)),
              verdict.why));
      error.hint = is_unplaced
                       ? fmt::format("add capacity, then runbook resume; or stop the job: {}",
                                     agent_.command("job stop", version_.id))
                       : "to keep waiting: runbook resume";
    }
    if (verdict.code == Code::nomad_changed) {
      error.hint = "to see the changes, run: " + agent_.command("job history -p", version_.id) +
                   "; to register this job again, run: runbook resume";
    }
    // A node says a moment later than the deployment what has become of its tasks.
    std::vector<TaskProblem> problems = problems_explaining(verdict);
    for (int looks = 0; looks < 5 && problems.empty() && verdict.code == Code::nomad_failed &&
                        verdict.kind == Verdict::Kind::failed && !verdict.deployment.empty();
         ++looks) {
      co_await call_.host().loop.sleep(milliseconds{500}, call_.cancel());
      co_await look();
      problems = problems_explaining(verdict);
    }
    if (!problems.empty() && verdict.code != Code::nomad_changed) {
      const TaskProblem& worst = problems.front();
      error.message += fmt::format(
          "; {}{}", worst.sentence,
          problems.size() == 1 ? "" : fmt::format(" (and {} more)", problems.size() - 1));
      const std::string check = co_await failing_check(agent_, worst.allocation);
      error.message += check.empty() ? "" : "; failing health check: " + check;
      error.hint = fmt::format("for details, run: {}; fix the cause, then runbook resume",
                               agent_.command("alloc status", worst.allocation));
      const std::vector<std::string> lines = co_await last_lines(call_, agent_, worst);
      error.detail["lines"] = lines;
    }
    if (problems.empty()) {
      error.message += unstarted_text(allocations_of(version_, now_));
    }
    const std::string repeated = repeated_allocations(version_, now_);
    if (error.code == Code::nomad_failed && !repeated.empty()) {
      error.message += ". A retry also runs these allocations again: " + repeated;
    }
    if (verdict.reverted != 0) {  // a later attempt knows that this one was not somebody else
      Json intent = call_.intent();
      intent["index"] = verdict.reverted;
      co_await call_.amend(std::move(intent));
    }
    co_return error.with_effect(EffectDone::done);
  }

  Call& call_;
  Agent& agent_;
  const JobVersion submitted_;
  JobVersion version_;  ///< the submitted one, or a later one with its content
  const RolloutGoal goal_;
  Clock& clock_;
  const milliseconds timeout_;
  const std::chrono::steady_clock::time_point begun_;
  const Timestamp gives_up_;
  std::chrono::steady_clock::time_point placed_at_, runs_since_;
  JobSnapshot now_;
  std::string running_, told_;
};

Task<Json> list_at(Agent& agent, std::string path) {
  Json list = co_await agent.get(std::move(path));
  co_return list.is_array() ? std::move(list) : Json::array();
}

}  // namespace

Task<Json> versions_of(Agent& agent, std::string id) {
  const std::optional<Json> kept = co_await agent.find(job_path(id, "/versions"));
  Json versions = kept ? field(*kept, "Versions") : Json();
  co_return versions.is_array() ? std::move(versions) : Json::array();
}

Task<JobSnapshot> look_at(Agent& agent, std::string id) {
  JobSnapshot now;
  now.evaluations = co_await list_at(agent, job_path(id, "/evaluations"));
  now.deployments = co_await list_at(agent, job_path(id, "/deployments"));
  now.allocations = co_await list_at(agent, job_path(id, "/allocations"));
  now.versions = co_await versions_of(agent, std::move(id));
  co_return now;
}

Task<Json> follow(Call& call, Agent& agent, JobVersion version, RolloutGoal goal) {
  if (!call.flag("wait")) {
    co_return result_with(agent, version, "registered");
  }
  Rollout rollout(call, agent, std::move(version), goal);
  try {
    Json result = co_await rollout.until_decided();
    call.waits({}, 0);
    co_return result;
  } catch (const Error&) {
    call.waits({}, 0);
    throw;
  }
}

std::vector<Option> with_rollout(std::vector<Option> own) {
  return with_agent(joined(
      std::move(own),
      {with_fallback({"wait", Type::boolean, Required::no,
                      "wait for the job to run; if false, the call returns as soon as Nomad "
                      "accepts the request"},
                     true),
       {"watch", Type::duration, Required::no,
        "how long the job must run without a restart to count as healthy"},
       with_fallback(
           {"timeout", Type::duration, Required::no,
            "how long to wait for the job to run; Nomad's own deadlines usually expire first"},
           "1h")}));
}

std::vector<Field> rollout_fields() {
  return {{"id", "string"},
          {"namespace", "string"},
          {"version", "integer"},
          {"index", "integer", "Nomad's JobModifyIndex, which uniquely identifies this version"},
          {"changed", "boolean", "false if the job was already up to date and no change was sent"},
          {"status", "string", "healthy, complete, registered or needs_promotion"},
          {"deployment", "string?"},
          {"warnings", "string?"},
          {"next_launch", "string?", "next launch time of a periodic job"}};
}

std::vector<Code> rollout_errors() {
  return with_agent_errors({Code::nomad_changed, Code::nomad_unplaceable, Code::nomad_failed,
                            Code::nomad_reverted, Code::nomad_timed_out});
}

}  // namespace runbook::nomad
