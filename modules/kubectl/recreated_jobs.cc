#include "modules/kubectl/recreated_jobs.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/journal/stops/conflict.h"
#include "modules/kubectl/job_status.h"
#include "modules/kubectl/selection.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

constexpr const char* kHasDeleted = "kubectl deleted";
constexpr const char* kHasAppliedJob = "kubectl applied job";
/// The attempt whose apply may have created Jobs that are not recorded yet.
constexpr const char* kApplying = "kubectl applying";
/// By UID, the last attempt that applied the Job. A delete later in that attempt is its cleanup.
constexpr const char* kCreatedJobs = "kubectl created jobs";

bool step_deletes_objects(const Call& call) {
  return call.recall(Memory::step, kHasDeleted) == true;
}

bool is_earlier_attempt(const Call& call, const Json& attempt) {
  return attempt.is_number() && attempt != call.attempt();
}

bool may_be_of_earlier_attempt(const Call& call, const Json& job) {
  const Json created = call.recall(Memory::step, kCreatedJobs);
  const std::string uid = text_at(job, "/metadata/uid");
  if (created.contains(uid)) {
    return is_earlier_attempt(call, created.at(uid));
  }
  return is_earlier_attempt(call, call.recall(Memory::step, kApplying));
}

/// A step may delete objects that it has no permission to read. Those are not Jobs that it applied.
Task<std::vector<Json>> selected_jobs(Call& call, tool::Command command) {
  const LiveSelection selection = co_await read_selection(call, std::move(command));
  if (selection.error &&
      (selection.error->transient || selection.error->code == Code::kubernetes_unauthorized)) {
    throw *selection.error;
  }
  std::vector<Json> jobs = selection.objects;
  std::erase_if(jobs, [](const Json& object) { return !is_job(object); });
  co_return jobs;
}

}  // namespace

Task<std::optional<std::vector<Json>>> guard_created_jobs(Call& call, tool::Command deletion) {
  const Json created = call.recall(Memory::step, kCreatedJobs);
  if (call.attempt() <= 1 || (created.empty() && call.recall(Memory::step, kApplying).is_null())) {
    co_return std::nullopt;
  }
  const std::vector<Json> jobs = co_await selected_jobs(call, std::move(deletion));
  std::vector<std::string> names;
  std::vector<std::string> states;
  std::vector<Json> replaceable;
  for (const Json& job : jobs) {
    const bool has_work = co_await has_work_to_lose(call, job);
    if (has_work && may_be_of_earlier_attempt(call, job)) {
      names.push_back("job/" + text_at(job, "/metadata/name"));
      states.push_back(names.back() + (is_job_complete(job) ? " (completed)" : " (running)"));
    } else {
      replaceable.push_back(job);
    }
  }
  const ReplayConflict conflict{
      .kind = StopKind::deleted_job,
      .call = fmt::format("kubectl delete {}", fmt::join(names, " ")),
      .text = fmt::format(
          "the step is about to delete {}, which its earlier attempt created, and to run it again",
          fmt::join(states, ", "))};
  if (names.empty() || !call.resolve_conflict(conflict)) {
    co_return std::nullopt;
  }
  co_return replaceable;
}

Task<void> note_deletion(Call& call) {
  return call.remember(Memory::step, kHasDeleted, true);
}

Task<void> begin_creating_jobs(Call& call) {
  if (step_deletes_objects(call) && call.recall(Memory::step, kApplying).is_null()) {
    co_await call.remember(Memory::step, kApplying, call.attempt());
  }
}

Task<void> note_created_jobs(Call& call, tool::Command apply, Json outcomes) {
  std::map<std::string, std::string> applied;
  for (const Json& outcome : outcomes) {
    if (outcome.at("kind") == "job.batch") {
      applied[text_at(outcome, "/name")] = text_at(outcome, "/outcome");
    }
  }
  if (!applied.empty()) {
    co_await call.remember(Memory::step, kHasAppliedJob, true);
    co_await call.remember(Memory::run, kHasAppliedJob, true);
  }
  if (step_deletes_objects(call) && !applied.empty()) {
    const std::vector<Json> jobs = co_await selected_jobs(call, std::move(apply));
    Json created = call.recall(Memory::step, kCreatedJobs);
    for (const Json& job : jobs) {
      const std::string& outcome = applied[text_at(job, "/metadata/name")];
      if (outcome == "created" || outcome == "serverside-applied" ||
          may_be_of_earlier_attempt(call, job)) {
        created[text_at(job, "/metadata/uid")] = call.attempt();
      }
    }
    co_await call.remember(Memory::step, kCreatedJobs, std::move(created));
  }
  // The interrupted apply of an earlier attempt may be a later call of the step.
  if (call.recall(Memory::step, kApplying) == call.attempt()) {
    co_await call.remember(Memory::step, kApplying, nullptr);
  }
}

void advise_on_failed_job(const Call& call, const std::string& name, Error& error) {
  const bool is_own = call.recall(Memory::step, kHasAppliedJob) == true;
  error.detail["reads"] = true;  // a failed check, which the operator is not advised to skip
  error.hint =
      fmt::format("for details, run: {}; fix the cause", job_command_text(call, "logs", name));
  if (!is_own || !step_deletes_objects(call)) {
    error.hint += ", and delete the Job: " + job_command_text(call, "delete", name);
  }
  if (is_own) {
    error.hint += "; then runbook resume";
  } else if (call.recall(Memory::run, kHasAppliedJob) == true) {
    error.hint += "; then rewind to the step that creates it. Use kubectl.run_job to avoid this";
    error.detail["needs_rewind"] = true;
  } else {
    error.hint += "; then create it again, and runbook resume";
  }
}

}  // namespace runbook::kubectl
