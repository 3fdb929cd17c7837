// run_job: registers a job, once, and waits until it runs.

#include <fmt/format.h>

#include <algorithm>

#include "engine/journal/stops/conflict.h"
#include "modules/declaration.h"
#include "modules/nomad/batch_rerun.h"
#include "modules/nomad/change.h"
#include "modules/nomad/deployed_job.h"
#include "modules/nomad/deployment_ids.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/job_versions.h"
#include "modules/nomad/plan.h"
#include "modules/nomad/preview.h"
#include "modules/nomad/shown_job.h"

namespace runbook::nomad {

namespace {

constexpr int kMostLooks = 10;

/// What prepare has made ready for run, by the mark of the call: it may hold secrets, which an
/// intent must not.
struct ReadyRequests {
  std::map<std::string, ChangeRequest> by_mark;
};

/// Under this key, the run remembers the content of a job whose approved plan it has deployed.
std::string applied_plan_key(const Call& call, const Agent& agent, const std::string& id) {
  return fmt::format("nomad original {} {} {} {} {}", call.text("address"),
                     call.text_or("region", ""), agent.space(), id,
                     call.integer_or("check_index", 0));
}

/// An approved plan is valid again after its deployment was reverted or removed.
bool is_applied_plan_reverted(const Call& call, const Agent& agent, const std::string& id,
                              const std::string& content) {
  const Json planned = call.recall(Memory::run, applied_plan_key(call, agent, id));
  return planned.is_string() && (content.empty() || planned == content);
}

/// Whether the version that somebody approved is there, or one that this step made of it.
void check_index(const Call& call, const Agent& agent, const JobFile& file, std::int64_t now) {
  const std::int64_t approved = call.integer_or("check_index", now);
  const std::vector<Json> own = call.failed_intents();
  const bool is_own = std::ranges::any_of(
      own, [&](const Json& intent) { return now != 0 && number_in(intent, "index") == now; });
  if (approved != now && !is_own) {
    refuse(
        Code::nomad_changed,
        fmt::format(
            "job {} was modified after the plan: its modify index is now {}, but {} was approved",
            file.id, now, approved),
        "to see the changes, run: " + agent.command("job history -p", file.id) +
            "; then plan again");
  }
}

ChangeRequest registration(const JobFile& file, Json& intent) {
  intent["sends"] = true;
  return {"PUT",
          "/v1/jobs",
          {{"Job", file.job},
           {"EnforceIndex", true},
           {"JobModifyIndex", intent.at("before")},
           {"Submission", marked_submission(file, string_field(intent, "mark"))}}};
}

void require_restartable(const Json& job) {
  const std::string type = string_field(job, "Type");
  if (type != "batch" && !is_restartable_service(job)) {
    refuse(
        Code::nomad_failed,
        fmt::format("job {} has failed, and Nomad does not restart an unchanged job{}",
                    string_field(job, "ID"),
                    type == "service" ? ": one of its groups has reschedule { attempts = 0 }" : ""),
        "change a task in the job file, for example with meta { try = \"2\" }, then runbook "
        "resume");
  }
}

/// Returns whether evaluating an unchanged system job would replace allocations that were only
/// stopped, as by `nomad alloc stop`.
bool replaces_stopped_allocations(const Plan& plan, const Json& job,
                                  const std::vector<Json>& allocations) {
  const Json& updates = field(field(plan.answer, "Annotations"), "DesiredTGUpdates");
  const auto is_replaced = [&updates](const Json& allocation) {
    return string_field(allocation, "DesiredStatus") == "stop" &&
           number_in(field(updates, string_field(allocation, "TaskGroup").c_str()), "Place") > 0;
  };
  const auto has_failed = [](const Json& allocation) {
    return string_field(allocation, "ClientStatus") == "failed";
  };
  return string_field(job, "Type") == "system" && std::ranges::any_of(allocations, is_replaced) &&
         std::ranges::none_of(allocations, has_failed);
}

Task<ChangeRequest> request_for(Call& call, Agent& agent, const JobFile& file, const Plan& plan,
                                const Json& versions, Json& intent) {
  if (plan.changed) {
    co_return registration(file, intent);
  }
  const Json& job = versions.front();
  const JobVersion version{file.id, plan.index, number_in(job, "Version")};
  const JobSnapshot now = co_await look_at(agent, file.id);
  if (replaces_stopped_allocations(plan, job, allocations_of(version, now))) {
    intent["replaces_stopped"] = true;
    co_return ChangeRequest{};
  }
  if (must_rerun(call, agent, version, now)) {
    co_return another_try(job, intent);
  }
  const Verdict verdict = judge(version, now);
  if (verdict.kind != Verdict::Kind::failed || verdict.code != Code::nomad_failed) {
    co_return ChangeRequest{};
  }
  require_restartable(job);
  co_return another_try(job, intent);
}

/// Returns the plan, and sets `versions` to the versions of the job that it is based on.
Task<Plan> plan_with_versions(Agent& agent, const JobFile& file, Json& versions) {
  Plan plan;
  for (int looks = 1;; ++looks) {  // until nobody changes it between the two
    versions = co_await versions_of(agent, file.id);
    plan = co_await plan_of(agent, file, versions);
    if (plan.index == (versions.empty() ? 0 : number_in(versions.front(), "JobModifyIndex"))) {
      break;
    }
    if (looks == kMostLooks) {
      throw Error(
          Code::nomad_changed,
          fmt::format("job {} was modified concurrently each time runbook planned it", file.id))
          .with_transient()
          .with_effect(EffectDone::none);
    }
  }
  co_return plan;
}

void require_placement(Call& call, const JobFile& file, const Plan& plan) {
  if (plan.unplaced.empty() || call.has("wait_for_nodes")) {
    return;
  }
  if (is_launched_later(file.job)) {
    call.warn("unplaceable_job",
              fmt::format("no node can run job {} now, so its launches will wait for one: {}",
                          file.id, plan.unplaced));
  } else {
    refuse(Code::nomad_unplaceable,
           fmt::format("job {} cannot be placed: {}", file.id, plan.unplaced),
           "add capacity (nomad node status lists the nodes), or set wait_for_nodes = \"10m\" if "
           "new nodes are starting; then runbook resume");
  }
}

/// Describes the work that a new version of a failed batch job repeats. Empty if there is none.
Task<std::string> repeated_work(Agent& agent, Json versions) {
  if (versions.empty() || string_field(versions.front(), "Type") != "batch" ||
      flag_in(versions.front(), "Stop")) {
    co_return "";
  }
  const Json& job = versions.front();
  const JobVersion version{string_field(job, "ID"), number_in(job, "JobModifyIndex"),
                           number_in(job, "Version")};
  const JobSnapshot now = co_await look_at(agent, version.id);
  const Verdict verdict = judge(version, now);
  const std::string names = repeated_allocations(version, now);
  if (verdict.kind != Verdict::Kind::failed || verdict.code != Code::nomad_failed ||
      names.empty()) {
    co_return "";
  }
  co_return fmt::format("retrying job {} also runs these allocations again: {}", version.id, names);
}

/// Repeating the step's own work is a conflict. That of another step or run only causes a warning.
Task<void> confirm_repeated_work(Call& call, Agent& agent, Json versions) {
  const std::string text = co_await repeated_work(agent, versions);
  if (text.empty()) {
    co_return;
  }
  if (call.failed_intents().empty()) {
    call.warn("job_rerun", text);
    co_return;
  }
  call.resolve_conflict({.kind = StopKind::repeated_work,
                         .call = "nomad job run " + string_field(versions.front(), "ID"),
                         .text = text,
                         .can_reuse = false});
}

Task<Json> begin_run_job(Call& call, Agent& agent) {
  const JobFile file = co_await read_job(call, agent);
  reject_masked_source(call, file.job);
  Json versions;
  const Plan plan = co_await plan_with_versions(agent, file, versions);
  Json intent = intent_for(call, agent, file.id, versions, "run");
  co_await record_job_change(call, agent, intent, versions, false);
  const std::string content = versions.empty() ? "" : job_content(versions.front());
  if (!is_applied_plan_reverted(call, agent, file.id, content)) {
    check_index(call, agent, file, plan.index);
  }
  require_placement(call, file, plan);
  co_await confirm_repeated_work(call, agent, versions);
  intent["type"] = file.job.value("Type", Json("service"));
  ChangeRequest request = co_await request_for(call, agent, file, plan, versions, intent);
  intent["replaced_content"] = content;
  co_await begin_job_change(call, intent, content);
  const Json next = next_launch_of(plan);
  if (!next.is_null()) {
    intent["next_launch"] = next;
  }
  call.host().of_session<ReadyRequests>().by_mark[string_field(intent, "mark")] =
      std::move(request);
  co_return intent;
}

/// Asks the scheduler to place a job's missing allocations. This creates no version.
Task<void> evaluate_job(Agent& agent, std::string id) {
  Json request = {{"JobID", id}};
  try {
    co_await agent.send("POST", job_path(id, "/evaluate"), std::move(request));
  } catch (Error& error) {
    error.effect = EffectDone::none;  // it is safe to repeat
    throw;
  }
}

Task<void> note_applied_plan(Call& call, const Agent& agent) {
  const std::string key = applied_plan_key(call, agent, string_field(call.intent(), "id"));
  if (call.has("check_index") && call.recall(Memory::run, key).is_null()) {
    const Json content = field(call.intent(), "replaced_content");
    co_await call.remember(Memory::run, key, content);
  }
}

Task<Json> run_job(Call& call) {
  Agent agent(call);
  agent.enter(string_field(call.intent(), "namespace"));
  auto ready =
      call.host().of_session<ReadyRequests>().by_mark.extract(string_field(call.intent(), "mark"));
  ChangeRequest request = ready.empty() ? ChangeRequest{} : std::move(ready.mapped());
  const Json next = field(call.intent(), "next_launch");
  const bool replaces_stopped = flag_in(call.intent(), "replaces_stopped");
  if (replaces_stopped) {
    co_await evaluate_job(agent, string_field(call.intent(), "id"));
  }
  Json result = co_await carry_out(call, agent, std::move(request));
  finish_job_change(call, call.intent());
  co_await note_applied_plan(call, agent);
  if (!next.is_null()) {
    result["next_launch"] = next;
  }
  if (replaces_stopped) {
    result["changed"] = true;  // although the job keeps its version
  }
  co_return result;
}

Task<Preview> preview_run_job(Call& call) {
  Agent agent(call);
  const JobFile file = co_await read_job(call, agent);
  reject_masked_source(call, file.job);
  Json versions;
  const Plan plan = co_await plan_with_versions(agent, file, versions);
  if (call.integer_or("check_index", plan.index) != plan.index) {
    co_return Preview::unknown(
        fmt::format("job {} was modified after the approved plan; the call fails unless an earlier "
                    "attempt made that change",
                    file.id));
  }
  require_placement(call, file, plan);
  std::string repeated = co_await repeated_work(agent, versions);
  if (!repeated.empty()) {
    repeated.insert(0, "\n");
  }
  if (plan.changed) {
    co_return new_version_preview(call, agent, file, versions,
                                  registration_note(call, file, plan, versions) + repeated);
  }
  const JobVersion version{file.id, plan.index, number_in(versions.front(), "Version")};
  const JobSnapshot now = co_await look_at(agent, file.id);
  if (replaces_stopped_allocations(plan, versions.front(), allocations_of(version, now))) {
    Preview preview = Preview::change("replaces the stopped allocations of job " + file.id);
    preview.result = {{"id", file.id}, {"namespace", agent.space()}, {"changed", true}};
    co_return preview;
  }
  if (must_rerun(call, agent, version, now)) {
    co_return new_version_preview(call, agent, file, versions,
                                  fmt::format("runs job {} again{}", file.id, repeated));
  }
  const Verdict verdict = judge(version, now);
  if (verdict.kind == Verdict::Kind::failed && verdict.code == Code::nomad_failed) {
    require_restartable(versions.front());
    co_return new_version_preview(
        call, agent, file, versions,
        fmt::format("restarts job {}, which is unchanged but has failed: {}", file.id,
                    verdict.why) +
            repeated);
  }
  co_return current_version_preview(call, agent, plan, version, verdict);
}

}  // namespace

Function run_job_function() {
  return {
      .name = "run_job",
      .effect = Effect::once,
      .summary =
          "Registers a job, at most once, and waits for it. Service and system jobs must be "
          "running, batch jobs must complete, and periodic and parameterized jobs only need to be "
          "registered. A failed job is retried even if it is unchanged.",
      .options = with_job(with_rollout(
          {{"check_index", Type::integer, Required::no,
            "index from an approved plan; the call fails if the job was modified after that plan"},
           {"rerun", Type::boolean, Required::no,
            "whether to run an unchanged batch job again if it has already completed; without this "
            "option, the call fails in that case"},
           {"wait_for_nodes", Type::duration, Required::no,
            "how long to wait for a suitable node; by default, a job that cannot be placed is "
            "rejected before anything changes"}})),
      .returns = table_with(rollout_fields()),
      .errors = joined(rollout_errors(),
                       {Code::nomad_job_invalid, Code::file_not_found, Code::mask_in_input,
                        Code::option_missing, Code::target_unconfirmed}),
      .identity = job_identity,
      .run = run_job,
      .prepare = prepare_change<begin_run_job>,
      .probe = probe_change,
      .evidence = Evidence::remote,
      .describe = describe_run_job,
      .preview = preview_run_job,
      .replay = {.deploys = deployed_ids},
      .read_back = read_back_job};
}

}  // namespace runbook::nomad
