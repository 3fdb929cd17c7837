#include "modules/nomad/deployed_job.h"

#include <fmt/core.h>

#include <optional>
#include <utility>
#include <vector>

#include "engine/step/replay/rules/deployment_log.h"
#include "modules/nomad/change.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/rollout.h"

namespace runbook::nomad {
namespace {

std::string cluster_id(const Call& call) {
  return fmt::format("nomad {} {}", call.text("address"), call.text_or("region", ""));
}

bool is_batch_intent(const Json& intent) {
  return string_field(intent, "type").ends_with("batch");
}

Json read_back_options(const Call& call, const Json& intent) {
  Json options;
  for (const Option& option : with_agent({})) {
    const std::string name(option.name);
    if (call.has(name)) {
      options[name] = call.options().at(name);
    }
  }
  options["namespace"] = intent.at("namespace");
  options["id"] = intent.at("id");
  return options;
}

}  // namespace

std::string deployed_job_id(const Call& call, const Json& intent) {
  return fmt::format("{} {} {}", cluster_id(call), string_field(intent, "namespace"),
                     string_field(intent, "id"));
}

std::string job_content(Json job) {
  if (job.is_null() || flag_in(job, "Stop")) {
    return "";
  }
  for (Json& group : job["TaskGroups"]) {
    group.erase("Count");
    group.erase("Scaling");
  }
  return digest_of(std::move(job));
}

Task<void> begin_job_change(Call& call, Json intent, std::string before) {
  DeploymentLog* log = call.deployments();
  if (log == nullptr || is_batch_intent(intent)) {
    co_return;
  }
  const bool is_promotion = intent.contains("deployment");
  DeploymentChange change{
      .id = deployed_job_id(call, intent),
      .name = fmt::format("Nomad job {} in namespace {}", string_field(intent, "id"),
                          string_field(intent, "namespace")),
      .system = cluster_id(call),
      .primitive = is_promotion ? "nomad.promote" : "nomad.run_job",
      .options = read_back_options(call, intent),
      .before = std::move(before),
      .is_partial = is_promotion};
  co_await log->begin(std::move(change));
}

void finish_job_change(Call& call, const Json& intent) {
  DeploymentLog* log = call.deployments();
  if (log != nullptr && !is_batch_intent(intent) && intent.contains("content")) {
    log->finish(deployed_job_id(call, intent), string_field(intent, "content"));
  }
}

Task<void> withdraw_job(Call& call, Json intent) {
  if (DeploymentLog* log = call.deployments()) {
    std::vector<std::string> ids{deployed_job_id(call, intent)};
    co_await log->withdraw(std::move(ids));
  }
}

Task<std::string> read_back_job(Call& call) {
  Agent agent(call);
  const Json versions = co_await versions_of(agent, call.text("id"));
  co_return versions.empty() ? "" : job_content(versions.front());
}

}  // namespace runbook::nomad
