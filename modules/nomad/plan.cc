#include "modules/nomad/plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "modules/declaration.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/plan_verdict.h"
#include "modules/nomad/reasons.h"
#include "modules/nomad/rollout.h"
#include "modules/nomad/shown_job.h"
#include "modules/nomad/unlisted_changes.h"

namespace runbook::nomad {

namespace {

/// Nomad's counts by the words that its own program uses.
constexpr std::array<std::pair<const char*, const char*>, 8> kUpdates{
    {{"Place", "create"},
     {"DestructiveUpdate", "replace"},
     {"InPlaceUpdate", "update"},
     {"Canary", "canary"},
     {"Migrate", "migrate"},
     {"Stop", "stop"},
     {"Preemptions", "preempt"},
     {"Ignore", "keep"}}};

Json groups_of(const Json& answer) {
  Json groups = Json::object();
  for (const auto& [group, updates] :
       field(field(answer, "Annotations"), "DesiredTGUpdates").items()) {
    Json counts = Json::object();
    for (const auto& [theirs, ours] : kUpdates) {
      if (number_in(updates, theirs) != 0) {
        counts[ours] = number_in(updates, theirs);
      }
    }
    groups[group] = std::move(counts);
  }
  return groups;
}

/// A token may be allowed to plan a job but not to read it.
Task<Json> readable_versions(Agent& agent, const JobFile& file) {
  try {
    co_return co_await versions_of(agent, file.id);
  } catch (const Error& error) {
    if (error.code != Code::nomad_forbidden) {
      throw;
    }
  }
  co_return Json::array();
}

/// Describes a plan that changes the job.
std::vector<std::string> plan_lines(const JobFile& file, const Json& diff, const Json& versions) {
  std::vector<std::string> lines = differences(diff);
  Json unlisted;
  if (!versions.empty()) {
    unlisted = unlisted_changes(file.job, versions.front(), diff);
    unlisted["Objects"] = field(unplanned_changes(file.job, versions.front()), "Objects");
    const std::vector<std::string> more = differences(unlisted);
    lines.insert(lines.end(), more.begin(), more.end());
  }
  for (const Json& group : field(diff, "TaskGroups")) {
    const std::string name = string_field(group, "Name");
    if (is_edited(group) && differences(group).empty() &&
        differences(element_named(field(unlisted, "TaskGroups"), name)).empty()) {
      lines.push_back(fmt::format("~ group {}: {}", one_line(name),
                                  versions.empty()
                                      ? "changed; the details require the read-job capability"
                                      : "changed; Nomad gives no details"));
    }
  }
  if (lines.empty()) {
    lines.emplace_back("~ job: changed; Nomad gives no details");
  }
  return lines;
}

Task<Json> request_plan(Agent& agent, std::string id, Json job) {
  Json request = {{"Job", std::move(job)}, {"Diff", true}};
  try {
    co_return co_await agent.send("POST", job_path(id, "/plan"), std::move(request));
  } catch (Error& error) {
    error.effect = EffectDone::none;
    throw;
  }
}

/// Returns whether a plan keeps an allocation, or places one without a failure in its group.
bool leaves_allocation(const Json& answer) {
  const Json groups = groups_of(answer);
  for (const auto& [name, counts] : groups.items()) {
    const bool has_failure = field(field(answer, "FailedTGAllocs"), name.c_str()).is_object();
    if (counts.contains("keep") || counts.contains("update") ||
        (!has_failure && (counts.contains("create") || counts.contains("replace")))) {
      return true;
    }
  }
  return false;
}

/// Returns why no node accepts any group of a system or sysbatch job; empty if a node does.
Task<std::string> unmatched_nodes_text(Agent& agent, const JobFile& file, const Json& answer) {
  if (leaves_allocation(answer) || is_scaled_to_zero(file.job)) {
    co_return "";
  }
  // The plan of a rolling update tries only its first nodes. That of a new job tries all of them.
  const std::string id = "runbook-placement-check";
  Json copy = file.job;
  copy["ID"] = id;
  const Json fresh = co_await request_plan(agent, id, std::move(copy));
  const Json groups = groups_of(fresh);
  if (std::any_of(groups.begin(), groups.end(),
                  [](const Json& counts) { return counts.contains("create"); })) {
    co_return "";
  }
  co_return unplaced_job_text(field(fresh, "FailedTGAllocs"));
}

bool is_empty_plan(const Json& plan) {
  return field(plan, "changed") == false;
}

Task<Json> plan(Call& call) {
  Agent agent(call);
  const JobFile file = co_await read_job(call, agent);
  const Json versions = co_await readable_versions(agent, file);
  const Plan plan = co_await plan_of(agent, file, versions);
  Json result = {{"id", file.id},
                 {"index", plan.index},
                 {"changed", plan.changed},
                 {"text", fmt::format("{}", fmt::join(plan.differences, "\n"))},
                 {"groups", groups_of(plan.answer)}};
  if (!plan.unplaced.empty()) {
    result["unplaceable"] = plan.unplaced;
  }
  const std::string warnings = one_line(string_field(plan.answer, "Warnings"), 1'000);
  if (!warnings.empty()) {
    result["warnings"] = warnings;
  }
  const Json next = next_launch_of(plan);
  if (!next.is_null()) {
    result["next_launch"] = next;
  }
  co_return result;
}

}  // namespace

Json next_launch_of(const Plan& plan) {
  const std::string next = string_field(plan.answer, "NextPeriodicLaunch");
  return next.empty() || next.starts_with("0001-") ? Json() : Json(next);
}

Task<Plan> plan_of(Agent& agent, const JobFile& file, const Json& versions) {
  Plan plan;
  plan.answer = co_await request_plan(agent, file.id, file.job);
  const std::string type = string_field(file.job, "Type");
  plan.index = number_in(plan.answer, "JobModifyIndex");
  const Json& diff = field(plan.answer, "Diff");
  plan.changed = plan.index == 0 ||
                 (!versions.empty() && !unplanned_changes(file.job, versions.front()).is_null());
  if (!plan.changed) {
    plan.changed = co_await changes_job(agent, file, diff, versions);
  }
  if (plan.changed) {
    plan.differences = plan_lines(file, diff, versions);
  }
  const bool is_system = type == "system" || type == "sysbatch";
  plan.unplaced = unplaced_text(field(plan.answer, "FailedTGAllocs"), is_system);
  if (is_system && plan.unplaced.empty()) {
    plan.unplaced = co_await unmatched_nodes_text(agent, file, plan.answer);
  }
  co_return plan;
}

Function plan_function() {
  return {
      .name = "plan",
      .effect = Effect::read,
      .summary = "Shows the changes that registering a job would make (a dry run).",
      .options = with_job(with_agent({})),
      .returns = table_with(
          {{"id", "string"},
           {"index", "integer", "job modify index; pass it in the check_index option of run_job"},
           {"changed", "boolean"},
           {"text", "string", "the diff, one line per change, with secrets redacted"},
           {"groups", "table<string, table>", "planned allocation changes for each task group"},
           {"unplaceable", "string?", "reasons for any allocation placement failures"},
           {"warnings", "string?"},
           {"next_launch", "string?", "next launch time of a periodic job"}}),
      .errors = with_agent_errors(
          {Code::nomad_job_invalid, Code::file_not_found, Code::target_unconfirmed}),
      .run = plan,
      .replay = {
          .plan = {.applied_by = "nomad.run_job", .id_field = "id", .is_empty = is_empty_plan}}};
}

}  // namespace runbook::nomad
