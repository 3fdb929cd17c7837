// revert: brings an earlier version of a job back, once, as a new version.

#include <fmt/core.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "modules/declaration.h"
#include "modules/nomad/change.h"
#include "modules/nomad/deployed_job.h"
#include "modules/nomad/deployment_ids.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/job_file.h"
#include "modules/nomad/job_versions.h"
#include "modules/nomad/preview.h"
#include "modules/rollback_rule.h"

namespace runbook::nomad {

namespace {

void check_named_version(const Call& call, const Agent& agent, const Json& versions) {
  const std::string id = call.text("id");
  if (versions.empty()) {
    refuse(Code::nomad_not_found,
           fmt::format("there is no job {} in namespace {}", id, agent.space()),
           agent.command("job status", ""));
  }
  const Json& wanted = call.options().at("version");
  if (wanted.is_number_integer() &&
      flag_in(element_with(versions, "Version", wanted.get<std::int64_t>()), "Stop")) {
    refuse(Code::nomad_refused,
           fmt::format("version {} of job {} is a stopped version: reverting to it would stop the "
                       "job",
                       wanted.dump(), id),
           "set the version option to an earlier version, or use stop_job");
  }
}

void name_reset_counts(Call& call, const Json& live, const Json& target) {
  for (const Json& group : field(target, "TaskGroups")) {
    const Json& present = element_named(field(live, "TaskGroups"), string_field(group, "Name"));
    if (!present.is_null() && number_in(present, "Count") != number_in(group, "Count")) {
      call.notice(fmt::format("note: the revert resets the count of group {} from {} to {}",
                              string_field(group, "Name"), number_in(present, "Count"),
                              number_in(group, "Count")));
    }
  }
}

Verdict judge_live_version(const JobSnapshot& now) {
  const Json& job = now.versions.front();
  return judge(
      {string_field(job, "ID"), number_in(job, "JobModifyIndex"), number_in(job, "Version")}, now);
}

/// The result of a call that has nothing to revert. It does not wait for someone else's deployment.
Json untouched_job_result(const Call& call, const Agent& agent, const JobSnapshot& now) {
  Json result = {{"id", call.text("id")}, {"namespace", agent.space()}, {"changed", false}};
  if (!now.versions.empty()) {
    const Verdict verdict = judge_live_version(now);
    const bool is_ready =
        verdict.kind == Verdict::Kind::done && !flag_in(now.versions.front(), "Stop");
    result["version"] = number_in(now.versions.front(), "Version");
    result["index"] = number_in(now.versions.front(), "JobModifyIndex");
    result["status"] = is_ready ? verdict.status : "registered";
  }
  return result;
}

Task<Json> begin_revert(Call& call, Agent& agent) {
  const std::string id = call.text("id");
  const JobSnapshot now = co_await look_at(agent, id);
  const Json& versions = now.versions;
  if (call.has("version")) {
    check_named_version(call, agent, versions);
  }
  const std::optional<std::int64_t> target = co_await choose_version(call, agent, now);
  if (!target) {
    Json intent = intent_for(call, agent, id, versions, "keep");
    intent["result"] = untouched_job_result(call, agent, now);
    co_return intent;
  }
  const Json& wanted = element_with(versions, "Version", *target);
  name_reset_counts(call, versions.front(), wanted);
  Json intent = intent_for(call, agent, id, versions,
                           fmt::format("revert to version {} of", number_in(wanted, "Version")));
  intent["to"] = number_in(wanted, "Version");
  intent["digest"] = digest_of(wanted);
  intent["sends"] = digest_of(versions.front()) != digest_of(wanted);
  Json expected = intent;
  expected["changed"] = intent.at("sends");
  const Verdict verdict = judge_live_version(now);
  if (!flag_in(intent, "sends") && verdict.kind == Verdict::Kind::failed &&
      verdict.code == Code::nomad_failed && is_restartable_service(wanted)) {
    const ChangeRequest retry = another_try(wanted, intent);
    intent["scale_request"] = retry.body;
  }
  intent["rolls_back"] = rolled_back_ids(call.options(), expected);
  if (flag_in(intent, "sends")) {
    co_await withdraw_job(call, intent);
  }
  co_return intent;
}

Task<Json> revert(Call& call) {
  Agent agent(call);
  const Json intent = call.intent();
  if (intent.contains("result")) {
    co_return intent.at("result");
  }
  const bool sends = flag_in(intent, "sends") && !intent.contains("index");
  ChangeRequest request;
  if (sends && intent.contains("scale_request")) {
    request = {"PUT", job_path(string_field(intent, "id"), "/scale"), intent.at("scale_request")};
  } else if (sends) {
    request = {"PUT",
               job_path(string_field(intent, "id"), "/revert"),
               {{"JobID", intent.at("id")},
                {"JobVersion", intent.at("to")},
                {"EnforcePriorVersion", number_in(intent, "version") - 1}}};
    add_submitter_tokens(call, request.body);
  }
  Json result = co_await carry_out(call, agent, std::move(request));
  finish_revert(call);
  co_return result;
}

std::vector<Field> revert_fields() {
  std::vector<Field> fields = rollout_fields();
  for (Field& one : fields) {  // the job may not exist if there is nothing to revert
    if (one.name == "version" || one.name == "index" || one.name == "status") {
      one.type = one.name == "status" ? "string?" : "integer?";
    }
  }
  return fields;
}

}  // namespace

Function revert_function() {
  return {.name = "revert",
          .effect = Effect::once,
          .summary =
              "Reverts a job to an earlier version, at most once. It promotes that version's "
              "healthy canaries, and waits until it has replaced the other version.",
          .options = with_rollout(
              with_submitter_tokens({positional({"id", Type::string, Required::yes, "job ID"}),
                                     tool::target_option("version")})),
          .returns = table_with(revert_fields()),
          .errors = rollout_errors(),
          .identity = change_identity,
          .run = revert,
          .prepare = prepare_change<begin_revert>,
          .probe = probe_change,
          .evidence = Evidence::remote,
          .describe = describe_revert,
          .replay = {.rolls_back = rolled_back_ids}};
}

}  // namespace runbook::nomad
