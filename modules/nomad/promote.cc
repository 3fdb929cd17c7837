// promote: lets the canaries of a deployment take over, once.

#include <fmt/core.h>

#include <algorithm>

#include "engine/io/http/http_url.h"
#include "modules/declaration.h"
#include "modules/nomad/change.h"
#include "modules/nomad/deployed_job.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/job_versions.h"
#include "modules/nomad/preview.h"

namespace runbook::nomad {

namespace {

Task<Json> latest_deployment(Call& call, Agent& agent) {
  const std::string id = call.text("id");
  const Json all = co_await agent.get(job_path(id, "/deployments"));
  Json latest;
  for (const Json& deployment : all) {
    if (number_in(deployment, "CreateIndex") > number_in(latest, "CreateIndex")) {
      latest = deployment;
    }
  }
  if (latest.is_null()) {
    refuse(Code::nomad_not_found,
           fmt::format("job {} has no deployment in namespace {}", id, agent.space()),
           agent.command("job status", id));
  }
  co_return latest;
}

/// The groups that are meant and have canaries, by name.
Json canary_groups(const Call& call, const Json& deployment) {
  const Json wanted = call.options().value("groups", Json());
  Json groups = Json::object();
  for (const auto& [name, group] : field(deployment, "TaskGroups").items()) {
    const bool is_meant = wanted.is_null() || std::ranges::find(wanted, Json(name)) != wanted.end();
    if (is_meant && number_in(group, "DesiredCanaries") > 0) {
      groups[name] = group;
    }
  }
  return groups;
}

bool are_promoted(const Json& groups) {
  return std::ranges::all_of(groups, [](const Json& group) { return flag_in(group, "Promoted"); });
}

Task<Json> deployment_to_promote(Call& call, Agent& agent, Json versions) {
  if (call.has("deployment")) {
    std::string path = "/v1/deployment/" + percent_encode(call.text("deployment"));
    co_return co_await agent.get(std::move(path));
  }
  co_await require_own_content(call, agent, versions);
  Json latest = co_await latest_deployment(call, agent);
  // The versions were read first, so a newer deployment has not been checked.
  if (!versions.empty() &&
      number_in(latest, "JobSpecModifyIndex") > number_in(versions.front(), "JobModifyIndex")) {
    refuse(Code::nomad_changed,
           fmt::format("job {} was modified concurrently. Nothing was promoted", call.text("id")),
           "to see the changes, run: " + agent.command("job history -p", call.text("id")));
  }
  co_return latest;
}

/// Refuses what Nomad would refuse in other words, or promote too early.
void require_healthy(const Call& call, const Json& groups) {
  if (groups.empty()) {
    refuse(Code::nomad_refused, fmt::format("job {} has no canaries to promote", call.text("id")),
           "to deploy canaries, set update { canary = 1 } in the job file");
  }
  for (const auto& [name, group] : groups.items()) {
    const std::int64_t healthy = number_in(group, "HealthyAllocs");
    const std::int64_t canaries = number_in(group, "DesiredCanaries");
    if (!flag_in(group, "Promoted") && healthy < canaries) {
      refuse(Code::nomad_refused,
             fmt::format("{} of {} canaries of group {} are healthy", healthy, canaries, name),
             "call promote after run_job, which waits until the canaries are healthy");
    }
  }
}

Task<Json> begin_promote(Call& call, Agent& agent) {
  const Json versions = co_await versions_of(agent, call.text("id"));
  const Json deployment = co_await deployment_to_promote(call, agent, versions);
  const Json groups = canary_groups(call, deployment);
  require_healthy(call, groups);
  Json intent = intent_for(call, agent, call.text("id"), Json::array(), "promote");
  intent["deployment"] = string_field(deployment, "ID");
  intent["version"] = number_in(deployment, "JobVersion");
  intent["of"] = number_in(deployment, "JobSpecModifyIndex");
  intent["content"] =
      job_content(element_with(versions, "JobModifyIndex", number_in(intent, "of")));
  intent["sends"] = !are_promoted(groups);
  if (flag_in(intent, "sends") && string_field(deployment, "Status") != "running") {
    refuse(Code::nomad_refused,
           fmt::format("the deployment of job {} is {} and can no longer be promoted",
                       call.text("id"), string_field(deployment, "Status")),
           agent.command("deployment status", string_field(deployment, "ID")));
  }
  if (flag_in(intent, "sends")) {
    co_await begin_job_change(call, intent, "canaries");
  }
  co_return intent;
}

Task<Json> promote(Call& call) {
  Agent agent(call);
  Json intent = call.intent();
  if (flag_in(intent, "sends") && !intent.contains("index")) {
    const std::string id = string_field(intent, "deployment");
    Json body = {{"DeploymentID", id}, {"All", !call.has("groups")}};
    if (call.has("groups")) {
      body["Groups"] = call.options().at("groups");
    }
    co_await agent.send("PUT", "/v1/deployment/promote/" + id, std::move(body));
    intent["index"] = intent.at("of");
    co_await call.amend(intent);
  }
  JobVersion version{string_field(intent, "id"), number_in(intent, "of"),
                     number_in(intent, "version"), string_field(intent, "content")};
  Json result = co_await follow(call, agent, std::move(version));
  finish_job_change(call, call.intent());
  result["changed"] = flag_in(intent, "sends");
  co_return result;
}

Task<Outcome> probe_promote(Call& call) {
  Json intent = call.intents().back();
  if (!intent.contains("index")) {
    Agent agent(call);
    const std::optional<Json> deployment =
        co_await agent.find("/v1/deployment/" + string_field(intent, "deployment"));
    // Of one that Nomad has forgotten, an hour after its end, the version is still known.
    if (deployment &&
        !(flag_in(intent, "sends") && are_promoted(canary_groups(call, *deployment)))) {
      co_return Outcome::not_done();
    }
    intent["index"] = intent.at("of");
  }
  co_return co_await leave_to_next_attempt(call, std::move(intent));
}

}  // namespace

Function promote_function() {
  return {.name = "promote",
          .effect = Effect::once,
          .summary =
              "Promotes the healthy canaries of a deployment, at most once, and waits for the "
              "deployment to complete.",
          .options = with_rollout(
              {positional({"id", Type::string, Required::yes, "job ID"}),
               {"deployment", Type::string, Required::no,
                "deployment ID; default: the job's latest deployment, which must have the content "
                "that this run has deployed, if it has deployed any"},
               {"groups", Type::strings, Required::no, "task groups to promote; default: all"}}),
          .returns = table_with(rollout_fields()),
          .errors = rollout_errors(),
          .identity = change_identity,
          .run = promote,
          .prepare = prepare_change<begin_promote>,
          .probe = probe_promote,
          .evidence = Evidence::remote,
          .describe = describe_promote,
          .read_back = read_back_job};
}

}  // namespace runbook::nomad
