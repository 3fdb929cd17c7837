#include "modules/nomad/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/base/text/shown_text.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/reasons.h"

namespace runbook::nomad {

namespace {

/// A system job has one allocation per eligible node, whatever its Count. Nodes may have left since
/// the deployment, so a shortfall counts only for allocations that should still run, or if none
/// runs.
std::int64_t count_missing_on_nodes(const Json& deployment, const std::vector<Json>& allocations) {
  std::int64_t missing = 0;
  for (const auto& [group, state] : field(deployment, "TaskGroups").items()) {
    std::int64_t running = 0;
    std::int64_t broken = 0;
    for (const Json& allocation : allocations) {
      if (string_field(allocation, "TaskGroup") != group) {
        continue;
      }
      if (string_field(allocation, "ClientStatus") == "running") {
        ++running;
      } else if (string_field(allocation, "DesiredStatus") == "run") {
        ++broken;
      }
    }
    const std::int64_t shortfall =
        std::max<std::int64_t>(0, number_in(state, "DesiredTotal") - running);
    missing += running == 0 ? shortfall : std::min(shortfall, broken);
  }
  return missing;
}

/// How many allocations of the newest version should run and do not.
std::int64_t count_missing(const JobVersion& version, const JobSnapshot& now) {
  if (now.versions.empty() || number_in(now.versions.front(), "JobModifyIndex") != version.index) {
    return 0;
  }
  if (string_field(now.versions.front(), "Type") == "system") {
    return count_missing_on_nodes(
        element_with(now.deployments, "JobSpecModifyIndex", version.index),
        allocations_of(version, now));
  }
  std::int64_t missing = 0;
  for (const Json& group : field(now.versions.front(), "TaskGroups")) {
    missing += number_in(group, "Count");
  }
  for (const Json& allocation : allocations_of(version, now)) {
    missing -= string_field(allocation, "ClientStatus") == "running" ? 1 : 0;
  }
  return missing;
}

bool has_ended(const std::string& status) {
  return status == "successful" || status == "failed" || status == "cancelled";
}

/// Canaries are healthy, all else is done, and nobody promotes them by itself.
bool waits_for_promotion(const Json& deployment) {
  bool waits = false, promotes_itself = true;
  for (const Json& group : field(deployment, "TaskGroups")) {
    const std::int64_t canaries = number_in(group, "DesiredCanaries");
    const std::int64_t healthy = number_in(group, "HealthyAllocs");
    const bool is_waiting = canaries > 0 && !flag_in(group, "Promoted");
    if (healthy < (is_waiting ? canaries : number_in(group, "DesiredTotal"))) {
      return false;
    }
    waits = waits || is_waiting;
    promotes_itself = promotes_itself && (!is_waiting || flag_in(group, "AutoPromote"));
  }
  return waits && !promotes_itself;
}

std::string progress_of(const Json& deployment) {
  std::int64_t healthy = 0, wanted = 0;
  for (const Json& group : field(deployment, "TaskGroups")) {
    healthy += number_in(group, "HealthyAllocs");
    wanted += number_in(group, "DesiredTotal");
  }
  const std::string status = string_field(deployment, "Status");
  return fmt::format("{} of {} healthy{}", healthy, wanted,
                     status == "running" ? "" : ", the deployment is " + one_line(status));
}

/// One that is to run, where no deployment watches it.
Verdict judge_running(const std::vector<Json>& allocations) {
  std::size_t running = 0;
  for (const Json& allocation : allocations) {
    const std::string status = string_field(allocation, "ClientStatus");
    if (status == "failed" && string_field(allocation, "FollowupEvalID").empty()) {
      return {.kind = Verdict::Kind::failed, .why = "an allocation has failed"};
    }
    running += status == "running" ? 1U : 0U;
  }
  if (running == allocations.size()) {
    return {.kind = Verdict::Kind::done, .status = "healthy", .must_last = !allocations.empty()};
  }
  return {.why = fmt::format("{} of {} running", running, allocations.size())};
}

/// Whether Nomad has still to decide where it runs; and why it cannot. The evaluation that tries a
/// failed allocation again is older than the version. One that has failed itself stays so, and says
/// nothing once there is another.
Verdict judge_evaluations(const JobSnapshot& now) {
  std::int64_t newest = 0;
  for (const Json& evaluation : now.evaluations) {
    newest = std::max(newest, number_in(evaluation, "CreateIndex"));
  }
  Verdict verdict;
  for (const Json& evaluation : now.evaluations) {
    const std::string status = string_field(evaluation, "Status");
    const bool is_last_word = status == "failed" && number_in(evaluation, "CreateIndex") == newest;
    if (status != "pending" && status != "blocked" && !is_last_word) {
      continue;
    }
    const std::string said = one_line(string_field(evaluation, "StatusDescription"));
    verdict.unplaced = unplaced_text(field(evaluation, "FailedTGAllocs"));
    verdict.why = !verdict.unplaced.empty() ? verdict.unplaced
                                            : fmt::format("its evaluation is {}{}{}", status,
                                                          said.empty() ? "" : ": ", said);
  }
  return verdict;
}

/// Nomad restores a system job without a new deployment, so its allocations show the result.
Verdict judge_restored_system_job(const JobVersion& version, const JobSnapshot& now,
                                  Verdict verdict) {
  const Json& job = element_with(now.versions, "Version", version.number + 1);
  const JobVersion restored{version.id, number_in(job, "JobModifyIndex"), version.number + 1};
  if (string_field(job, "Type") != "system" ||
      !element_with(now.deployments, "JobSpecModifyIndex", restored.index).is_null()) {
    return verdict;
  }
  const std::vector<Json> allocations = allocations_of(restored, now);
  const Verdict::Kind kind = judge_running(allocations).kind;
  const bool is_scheduled = !allocations.empty() && judge_evaluations(now).why.empty();
  if (is_scheduled && kind != Verdict::Kind::waits) {
    verdict.kind = Verdict::Kind::failed;
    verdict.code = Code::nomad_reverted;
    verdict.why += kind == Verdict::Kind::done ? "; that version is running again"
                                               : "; that version also failed";
    verdict.reverted = restored.index;
  }
  return verdict;
}

/// Of a deployment that has failed: Nomad may bring the last stable version back, as a new one.
Verdict judge_failed(const JobVersion& version, const JobSnapshot& now, Verdict verdict) {
  if (verdict.why.find(" - rolling back to job version ") == std::string::npos) {
    verdict.kind = Verdict::Kind::failed;
    return verdict;
  }
  for (const Json& deployment : now.deployments) {
    const std::int64_t index = number_in(deployment, "JobSpecModifyIndex");
    const std::string status = string_field(deployment, "Status");
    const bool waits = waits_for_promotion(deployment);
    if (index > version.index && (waits || has_ended(status))) {
      verdict.kind = Verdict::Kind::failed;
      verdict.code = Code::nomad_reverted;
      verdict.why += status == "successful" ? "; that version is running again"
                     : waits                ? "; that version is waiting for promotion"
                                            : "; that version also failed";
      verdict.reverted = index;
      return verdict;
    }
  }
  return judge_restored_system_job(version, now, std::move(verdict));
}

/// Returns whether an allocation of a system job is starting for the first time. Nomad replaces
/// these without a new deployment. REQUIRES: the job exists.
bool is_starting_on_node(const JobVersion& version, const JobSnapshot& now) {
  const auto has_restarted = [](const Json& task) { return number_in(task, "Restarts") > 0; };
  return string_field(now.versions.front(), "Type") == "system" &&
         std::ranges::any_of(allocations_of(version, now), [&](const Json& allocation) {
           const Json& tasks = field(allocation, "TaskStates");
           return string_field(allocation, "ClientStatus") == "pending" &&
                  std::none_of(tasks.begin(), tasks.end(), has_restarted);
         });
}

Verdict judge_deployment(const JobVersion& version, const Json& deployment,
                         const JobSnapshot& now) {
  const std::string status = string_field(deployment, "Status");
  Verdict verdict{.deployment = string_field(deployment, "ID")};
  const std::int64_t missing = status == "successful" ? count_missing(version, now) : 0;
  if (missing > 0) {  // what had failed before it counts as placed
    verdict.kind = is_starting_on_node(version, now) ? Verdict::Kind::waits : Verdict::Kind::failed;
    verdict.why =
        fmt::format("its deployment succeeded, but {} allocations are not running", missing);
    verdict.must_last = true;
    return verdict;
  }
  if (status == "successful" || waits_for_promotion(deployment)) {
    verdict.kind = Verdict::Kind::done;
    verdict.status = status == "successful" ? "healthy" : "needs_promotion";
    return verdict;
  }
  verdict.why = has_ended(status) ? one_line(string_field(deployment, "StatusDescription"))
                                  : progress_of(deployment);
  if (status == "failed") {
    return judge_failed(version, now, std::move(verdict));
  }
  if (status == "cancelled") {
    verdict.kind = Verdict::Kind::failed;
    verdict.code = Code::nomad_changed;
  }
  return verdict;
}

/// A job that is to end. An allocation that has a successor does not count.
Verdict judge_batch(const std::vector<Json>& allocations) {
  std::size_t complete = 0;
  for (const Json& allocation : allocations) {
    const std::string status = string_field(allocation, "ClientStatus");
    const bool is_over = status == "failed" || status == "lost";
    if (is_over && string_field(allocation, "FollowupEvalID").empty()) {
      return {.kind = Verdict::Kind::failed, .why = "an allocation is " + status};
    }
    if (status == "complete" && string_field(allocation, "DesiredStatus") == "stop") {
      return {.kind = Verdict::Kind::failed,
              .code = Code::nomad_changed,
              .why = "it was stopped before it completed"};
    }
    complete += status == "complete" ? 1U : 0U;
  }
  if (complete == allocations.size()) {
    return {.kind = Verdict::Kind::done, .status = "complete"};
  }
  return {.why = fmt::format("{} of {} complete", complete, allocations.size())};
}

Verdict judge_alone(const JobVersion& version, const Json& job, const JobSnapshot& now) {
  const std::string type = string_field(job, "Type");
  const bool is_batch = type == "batch" || type == "sysbatch";
  if (is_launched_later(job)) {
    return {.kind = Verdict::Kind::done, .status = "registered"};
  }
  const std::vector<Json> allocations = allocations_of(version, now);
  const bool is_newest = number_in(now.versions.front(), "JobModifyIndex") == version.index;
  if (!is_batch && !is_newest) {
    if (flag_in(job, "Stable")) {  // Nomad forgets deployments an hour after their end
      return {.kind = Verdict::Kind::done, .status = "healthy"};
    }
    return {.kind = Verdict::Kind::failed,
            .code = Code::nomad_changed,
            .why = fmt::format("it was superseded by version {}",
                               number_in(now.versions.front(), "Version"))};
  }
  const bool has_no_work = type == "batch" && is_scaled_to_zero(job);
  if (is_batch && allocations.empty() && !has_no_work) {
    return {.kind = Verdict::Kind::failed,
            .code = Code::nomad_not_found,
            .why = "Nomad no longer has a record of its outcome"};
  }
  Verdict verdict = is_batch ? judge_batch(allocations) : judge_running(allocations);
  const std::int64_t missing = type == "service" ? count_missing(version, now) : 0;
  if (verdict.kind == Verdict::Kind::done && missing > 0) {
    return {.kind = Verdict::Kind::failed,
            .why = fmt::format("{} allocations are not placed", missing),
            .must_last = true};
  }
  return verdict;
}

Verdict judge_progress(const JobVersion& version, const JobSnapshot& now) {
  const Json& deployment = element_with(now.deployments, "JobSpecModifyIndex", version.index);
  if (has_ended(string_field(deployment, "Status"))) {
    return judge_deployment(version, deployment, now);
  }
  Verdict undecided = judge_evaluations(now);
  if (!deployment.is_null()) {
    Verdict verdict = judge_deployment(version, deployment, now);
    verdict.unplaced = undecided.unplaced;
    if (verdict.kind == Verdict::Kind::waits && !undecided.unplaced.empty()) {
      verdict.why += "; " + undecided.unplaced;
    }
    return verdict;
  }
  if (!undecided.why.empty()) {
    return undecided;
  }
  const Json& job = element_with(now.versions, "JobModifyIndex", version.index);
  if (job.is_null()) {
    return {.kind = Verdict::Kind::failed,
            .code = now.versions.empty() ? Code::nomad_not_found : Code::nomad_changed,
            .why = now.versions.empty() ? "the job no longer exists"
                                        : "it was superseded by newer versions"};
  }
  return judge_alone(version, job, now);
}

/// Nomad considers a system job finished even if no node has accepted it.
bool is_system_job_without_nodes(const JobVersion& version, const JobSnapshot& now) {
  const Json& job = element_with(now.versions, "JobModifyIndex", version.index);
  return string_field(job, "Type") == "system" && job == now.versions.front() &&
         !flag_in(job, "Stop") && !is_scaled_to_zero(job) && allocations_of(version, now).empty() &&
         std::none_of(now.allocations.begin(), now.allocations.end(), [](const Json& allocation) {
           return string_field(allocation, "DesiredStatus") == "run";
         });
}

}  // namespace

std::vector<Json> all_allocations_of(const JobVersion& version, const JobSnapshot& now) {
  // A job that was purged and made anew has the same numbers again.
  const std::int64_t made =
      now.versions.empty() ? 0 : number_in(now.versions.front(), "CreateIndex");
  std::vector<Json> own;
  for (const Json& allocation : now.allocations) {
    if (number_in(allocation, "JobVersion") == version.number &&
        number_in(allocation, "CreateIndex") >= made) {
      own.push_back(allocation);
    }
  }
  return own;
}

std::vector<Json> allocations_of(const JobVersion& version, const JobSnapshot& now) {
  std::vector<Json> own = all_allocations_of(version, now);
  std::erase_if(own, [](const Json& one) { return !string_field(one, "NextAllocation").empty(); });
  return own;
}

std::string repeated_allocations(const JobVersion& version, const JobSnapshot& now) {
  const std::string type =
      string_field(element_with(now.versions, "Version", version.number), "Type");
  std::set<std::string> names;
  for (const Json& allocation : allocations_of(version, now)) {
    const std::string status = string_field(allocation, "ClientStatus");
    if (type == "batch" && (status == "complete" || status == "running" || status == "pending")) {
      names.insert(fmt::format("{} ({})", one_line(string_field(allocation, "Name")), status));
    }
  }
  return fmt::to_string(fmt::join(names, ", "));
}

Verdict judge(const JobVersion& version, const JobSnapshot& now) {
  Verdict verdict = judge_progress(version, now);
  if (verdict.kind != Verdict::Kind::done || !is_system_job_without_nodes(version, now)) {
    return verdict;
  }
  const auto newest = std::max_element(
      now.evaluations.begin(), now.evaluations.end(), [](const Json& left, const Json& right) {
        return number_in(left, "CreateIndex") < number_in(right, "CreateIndex");
      });
  const std::string why = newest == now.evaluations.end()
                              ? "it is not placed on any node"
                              : unplaced_job_text(field(*newest, "FailedTGAllocs"));
  return {.why = why, .unplaced = why};
}

}  // namespace runbook::nomad
