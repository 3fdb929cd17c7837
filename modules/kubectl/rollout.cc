// Restarts a workload. The intent has the time of the restart, by which a probe recognizes it.

#include "modules/kubectl/rollout.h"

#include <fmt/core.h>

#include "modules/declaration.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/deployment_ids.h"
#include "modules/kubectl/describe.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/revisions.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

/// null if the cluster does not have it.
Task<Json> object_now(Call& call) {
  const std::string object = object_of(call);
  tool::Command command = command_of(
      call, {.name = "get", .words = {"get", object, "--output=json", "--ignore-not-found"}});
  co_return co_await read_json(call, std::move(command));
}

Task<Intent> prepare_restart(Call& call) {
  const Json object = co_await object_to_roll(call, "rollout_restart");
  co_await note_kept_template(call, object);
  const std::string time = format_timestamp(call.host().loop.clock().now());
  co_return Intent{
      {{"restarted_at", time}, {"text", fmt::format("{} restarted at {}", object_of(call), time)}},
      {}};
}

Json restarted(const Json& object, const Json& intent) {
  Json result = identity_of(object);
  result["restarted_at"] = intent.at("restarted_at");
  result["generation"] = number_at(object, "/metadata/generation");
  return result;
}

/// As kubectl does it, but with the time that was recorded: said twice it restarts once.
Task<Json> restart(Call& call) {
  Json patch;
  patch["spec"]["template"]["metadata"]["annotations"][kRestartedAt] =
      call.intent().at("restarted_at");
  tool::Command command = command_of(call, {.name = "rollout restart",
                                            .words = {"patch", object_of(call), "--type=merge",
                                                      "--patch-file=/dev/stdin", "--output=json"}});
  command.input = patch.dump();
  const Json object = co_await read_json(call, std::move(command));
  co_return restarted(object, call.intent());
}

Task<Outcome> probe_restart(Call& call) {
  const Json object = co_await object_now(call);
  const Json annotations = at_path(object, "/spec/template/metadata/annotations");
  const bool is_done = annotations.is_object() &&
                       annotations.value(kRestartedAt, Json()) == call.intent().at("restarted_at");
  co_return is_done ? Outcome::done(restarted(object, call.intent())) : Outcome::not_done();
}

Function restart_function() {
  return {
      .name = "rollout_restart",
      .effect = Effect::once,
      .summary =
          "Restarts all pods of a Deployment, StatefulSet or DaemonSet. Use rollout_status to wait "
          "for the new pods.",
      .options = with_namespace({kObjectOption}),
      .returns = table_with(object_fields({{"restarted_at", "string"}, {"generation", "integer"}})),
      .errors = with_errors({Code::kubernetes_not_found, Code::kubernetes_invalid}),
      .identity = rollout_identity,
      .run = restart,
      .prepare = prepare_restart,
      .probe = probe_restart,
      .evidence = Evidence::remote,
      .describe = describe_restart,
      .replay = {.deploys = deployed_ids}};
}

}  // namespace

Task<Json> object_to_roll(Call& call, std::string_view primitive) {
  Json object = co_await object_now(call);
  if (object.is_null()) {
    refuse(Code::kubernetes_not_found,
           fmt::format("kubectl {}: {} does not exist in namespace {}", primitive, object_of(call),
                       call.text("namespace")));
  }
  rollout_of(object);  // refuses what is not rolled out
  if (at_path(object, "/spec/paused") == true) {
    refuse(Code::kubernetes_invalid,
           fmt::format("kubectl {}: {} is paused", primitive, object_of(call)),
           fmt::format("kubectl rollout resume {}", object_of(call)));
  }
  co_return object;
}

Json rollout_identity(Call& call) {
  Json same = Json::object();
  for (const char* key : {"object", "revision", "context", "namespace", "kubeconfig"}) {
    same[key] = call.options().value(key, Json());
  }
  return same;
}

std::vector<Function> rollout_functions() {
  return {restart_function(), undo_function()};
}

}  // namespace runbook::kubectl
