#include "modules/nomad/requested_change.h"

#include <string_view>
#include <utility>

#include "modules/nomad/deployed_job.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/job_versions.h"
#include "modules/nomad/rollout.h"
#include "modules/rollback_rule.h"

namespace runbook::nomad {
namespace {

Json requested_job(const Call& call, const Agent& agent) {
  constexpr std::string_view kJobPath = "/v1/job/";
  const Json& submitted = setting(field(call.options(), "json"), "Job");
  std::string id = string_field(submitted, "ID");
  if (const std::string path = call.text("path"); path.starts_with(kJobPath)) {
    const std::string rest = path.substr(kJobPath.size());
    id = rest.substr(0, rest.find_first_of("/?"));
  }
  const std::string space = string_field(field(call.options(), "query"), "namespace");
  return {{"id", id}, {"namespace", space.empty() ? agent.space() : space}};
}

}  // namespace

Task<Json> read_requested_job(Call& call) {
  Agent agent(call);
  Json job = requested_job(call, agent);
  if (!has_job_changes(call, job)) {
    co_return Json();
  }
  agent.enter(string_field(job, "namespace"));
  Json versions = co_await versions_of(agent, string_field(job, "id"));
  job["versions"] = std::move(versions);
  co_return job;
}

Task<void> record_requested_change(Call& call, Json before) {
  Agent agent(call);
  agent.enter(string_field(before, "namespace"));
  const Json earlier = before.at("versions");
  const std::string replaced = earlier.empty() ? "" : job_content(earlier.front());
  const Json versions = co_await versions_of(agent, string_field(before, "id"));
  const Json job = versions.empty() ? Json() : versions.front();
  const std::string content = job_content(job);
  if (content == replaced) {
    co_return;
  }
  if (!content.empty() &&
      tool::RunChanges(call, deployed_job_id(call, before)).is_rollback_to(content)) {
    co_await withdraw_job(call, before);
    co_return;
  }
  co_await record_job_change(call, agent, before, earlier, content.empty());
  if (content.empty()) {
    record_job_stop(call, before);
    co_await withdraw_job(call, before);
    co_return;
  }
  record_job_outcome(call, before, true, job);
  before["type"] = string_field(job, "Type");
  before["content"] = content;
  co_await begin_job_change(call, before, replaced);
  finish_job_change(call, before);
}

}  // namespace runbook::nomad
