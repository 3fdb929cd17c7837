#include "modules/nomad/plan.h"

#include <fmt/format.h>

#include "engine/base/text/shown_text.h"
#include "modules/declaration.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/reasons.h"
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

/// Returns the differences that Nomad's diff omits. A token may be allowed to plan a job but not to
/// read it; then only the groups that Nomad marks as edited are known.
Task<std::vector<std::string>> unlisted_differences(Agent& agent, const JobFile& file,
                                                    const Json& listed) {
  std::vector<std::string> lines;
  try {
    const std::optional<Json> stored = co_await agent.find(job_path(file.id));
    if (stored) {
      lines = differences(unlisted_changes(file.job, *stored, listed));
    }
    co_return lines;
  } catch (const Error& error) {
    if (error.code != Code::nomad_forbidden) {
      throw;
    }
  }
  for (const Json& group : field(listed, "TaskGroups")) {
    if (string_field(group, "Type") == "Edited" && differences(group).empty()) {
      lines.push_back(
          fmt::format("~ group {}: changed; the details require the read-job capability",
                      one_line(string_field(group, "Name"))));
    }
  }
  co_return lines;
}

bool is_empty_plan(const Json& plan) {
  return field(plan, "changed") == false;
}

Task<Json> plan(Call& call) {
  Agent agent(call);
  const JobFile file = co_await read_job(call, agent);
  const Plan plan = co_await plan_of(agent, file);
  Json result = {{"id", file.id},
                 {"index", plan.index},
                 {"changed", !plan.differences.empty()},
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

Task<Plan> plan_of(Agent& agent, const JobFile& file) {
  Json request = {{"Job", file.job}, {"Diff", true}};
  Plan plan;
  try {
    plan.answer = co_await agent.send("POST", job_path(file.id, "/plan"), std::move(request));
  } catch (Error& error) {
    error.effect = EffectDone::none;
    throw;
  }
  const std::string type = string_field(file.job, "Type");
  plan.index = number_in(plan.answer, "JobModifyIndex");
  plan.differences = differences(field(plan.answer, "Diff"));
  if (plan.index != 0) {
    const std::vector<std::string> more =
        co_await unlisted_differences(agent, file, field(plan.answer, "Diff"));
    plan.differences.insert(plan.differences.end(), more.begin(), more.end());
  }
  plan.unplaced =
      unplaced_text(field(plan.answer, "FailedTGAllocs"), type == "system" || type == "sysbatch");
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
      .errors = with_agent_errors({Code::nomad_job_invalid, Code::file_not_found}),
      .run = plan,
      .replay = {
          .plan = {.applied_by = "nomad.run_job", .id_field = "id", .is_empty = is_empty_plan}}};
}

}  // namespace runbook::nomad
