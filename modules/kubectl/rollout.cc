// A rollout begun anew, and one taken back. Both record what they are about to do, so that it can
// be seen afterwards whether they did.

#include <fmt/core.h>

#include <algorithm>
#include <iterator>

#include "engine/base/text/shown_text.h"
#include "modules/declaration.h"
#include "modules/kubectl/attempted_changes.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/deployment_ids.h"
#include "modules/kubectl/describe.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/revisions.h"
#include "modules/kubectl/workload.h"
#include "modules/rollback_rule.h"

namespace runbook::kubectl {

namespace {

/// null if the cluster does not have it.
Task<Json> object_now(Call& call) {
  const std::string object = object_of(call);
  tool::Command command = command_of(
      call, {.name = "get", .words = {"get", object, "--output=json", "--ignore-not-found"}});
  co_return co_await read_json(call, std::move(command));
}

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

// --- restart -------------------------------------------------------------------------------------

Task<Intent> prepare_restart(Call& call) {
  const Json object = co_await object_to_roll(call, "rollout_restart");
  co_await note_accepted_change(call, identity_of(object));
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

// --- undo ----------------------------------------------------------------------------------------

std::optional<std::int64_t> wanted_revision(const Call& call) {
  return call.has("revision") ? std::optional(call.integer_or("revision", 0)) : std::nullopt;
}

// The revision is chosen here: without its number a second undo would undo the first.
Json undone(Json identity, const Json& intent) {
  identity["from"] = intent.at("from");
  identity["to"] = intent.at("to");
  return identity;
}

tool::ObjectRevision shared_revision(const Revision& revision) {
  return {revision.number, revision.content, revision.content, true};
}

/// The controller creates a revision only a moment after the change of its template.
std::int64_t live_number(const Json& object, const std::vector<Revision>& all) {
  const std::int64_t newest = all.empty() ? 0 : all.back().number;
  const bool is_recorded =
      !all.empty() && all.back().print == template_print(at_path(object, "/spec/template"));
  return is_recorded ? newest : newest + 1;
}

tool::RollbackSubject rollback_subject(const Call& call, const Json& object,
                                       const std::vector<Revision>& all) {
  std::string kubectl = "kubectl";
  for (const char* option : {"kubeconfig", "context", "namespace"}) {
    kubectl +=
        call.has(option) ? fmt::format(" --{}={}", option, shell_word(call.text(option))) : "";
  }
  tool::RollbackSubject subject{
      .name = object_of(call),
      .noun = "revision",
      .live = live_revision(call, object),
      .has_unrecorded_changes = has_run_other_command(call),
      .conflict_code = Code::kubernetes_conflict,
      .missing_code = Code::kubernetes_not_found,
      .history_command = fmt::format("{} rollout history {}", kubectl, object_of(call)),
      .rollback_command =
          fmt::format("{} rollout undo {} --to-revision=", kubectl, object_of(call))};
  subject.live.number = live_number(object, all);
  std::ranges::transform(all, std::back_inserter(subject.kept), shared_revision);
  return subject;
}

/// Returns the intent of a rollback that leaves the workload as it is.
Intent keep_workload(Call& call, const Json& object, std::int64_t number) {
  tool::announce_no_rollback(call, object_of(call), "revision", number);
  const std::string print = template_print(at_path(object, "/spec/template"));
  return {{{"from", number},
           {"to", number},
           {"from_print", print},
           {"to_print", print},
           {"kept", identity_of(object)},
           {"text", fmt::format("{} stays at revision {}", object_of(call), number)}},
          {}};
}

Task<Intent> prepare_undo(Call& call) {
  const Json object = co_await object_to_roll(call, "rollout_undo");
  tool::Command command =
      command_of(call, {.name = "get",
                        .words = {"get", keeper_of(object), "--selector=" + pod_selector_of(object),
                                  "--output=json"}});
  const Json found = co_await read_json(call, std::move(command));
  const std::vector<Revision> all = revisions_of(object, found.at("items"));
  const tool::RollbackSubject subject = rollback_subject(call, object, all);
  tool::RunChanges changes(call, live_object_id(call, object));
  const std::optional<tool::ObjectRevision> chosen =
      call.has("revision") ? std::nullopt : changes.choose_target(subject);
  if (chosen && chosen->content == subject.live.content) {
    co_return keep_workload(call, object, subject.live.number);
  }
  std::optional<Revision> before =
      revision_before(all, chosen ? std::optional(chosen->number) : wanted_revision(call));
  if (!chosen && !call.has("revision") && !all.empty() && has_nothing_to_undo(call, object)) {
    before = all.back();  // kubectl skips a rollback to the current template
    tool::announce_no_rollback(call, object_of(call), "revision", before->number);
  }
  if (!before) {
    const std::string which = call.has("revision")
                                  ? fmt::format("revision {}", call.integer_or("revision", 0))
                                  : std::string("earlier revision");
    refuse(Code::kubernetes_not_found,
           fmt::format("kubectl rollout_undo: {} has no {}", object_of(call), which),
           fmt::format("kubectl rollout history {}", object_of(call)));
  }
  co_await note_rollback(call, object, before->print);
  if (!chosen) {
    changes.begin_rollback(shared_revision(*before));
  }
  const std::int64_t now = chosen ? subject.live.number : all.back().number;
  std::vector<Json> reverted(1, object);
  co_await withdraw_objects(call, std::move(reverted));
  Json intent{{"from", now},
              {"to", before->number},
              {"from_print", template_print(at_path(object, "/spec/template"))},
              {"to_print", before->print},
              {"text", fmt::format("{} from revision {} back to {}", object_of(call), now,
                                   before->number)}};
  intent["rolls_back"] = rolled_back_ids(call.options(), undone(identity_of(object), intent));
  co_return Intent{std::move(intent), {}};
}

Task<Json> run_undo(Call& call) {
  tool::Command command =
      command_of(call, {.name = "rollout undo",
                        .words = {"rollout", "undo", object_of(call),
                                  fmt::format("--to-revision={}", call.intent().at("to").dump())}});
  const tool::Output ran = co_await tool::run(call, program(), std::move(command));
  Json outcome = outcome_of(call, ran.out);
  outcome.erase("outcome");
  co_return outcome;
}

void finish_undo(Call& call, const Json& identity) {
  const std::string id = deployment_id(call, text_at(identity, "/namespace"),
                                       text_at(identity, "/kind"), text_at(identity, "/name"));
  tool::RunChanges(call, id).finish_rollback();
}

Task<Json> undo(Call& call) {
  Json identity = call.intent().value("kept", Json());
  if (identity.is_null()) {
    identity = co_await run_undo(call);
  }
  finish_undo(call, identity);
  co_return undone(std::move(identity), call.intent());
}

Task<Outcome> probe_undo(Call& call) {
  const Json object = co_await object_now(call);
  const std::string print = template_print(at_path(object, "/spec/template"));
  if (call.intent().at("to_print") == print) {
    finish_undo(call, identity_of(object));
    co_return Outcome::done(undone(identity_of(object), call.intent()));
  }
  if (object.is_null() || call.intent().at("from_print") == print) {
    co_return Outcome::not_done();
  }
  co_return Outcome::cannot_tell(fmt::format(
      "{} matches neither its previous state nor revision {}: it was changed outside this call",
      object_of(call), call.intent().at("to").dump()));
}

/// The same object of the same cluster, however long it is waited for an answer.
Json rollout_identity(Call& call) {
  Json same = Json::object();
  for (const char* key : {"object", "revision", "context", "namespace", "kubeconfig"}) {
    same[key] = call.options().value(key, Json());
  }
  return same;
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

Function undo_function() {
  return {.name = "rollout_undo",
          .effect = Effect::once,
          .summary =
              "Rolls a Deployment, StatefulSet or DaemonSet back to an earlier revision. Use "
              "rollout_status to wait for the rollout.",
          .options = with_namespace(
              {kObjectOption,
               {"revision", Type::integer, Required::no,
                "revision number (see kubectl rollout history); default: the last good "
                "revision before the run's change or, if the run has attempted none, the previous "
                "revision. Without it, the call fails if someone else has deployed since that "
                "change"}}),
          .returns = table_with(object_fields({{"from", "integer", "revision before the rollback"},
                                               {"to", "integer", "revision that was restored"}})),
          .errors = with_errors({Code::kubernetes_not_found, Code::kubernetes_invalid,
                                 Code::kubernetes_conflict, Code::tool_output}),
          .identity = rollout_identity,
          .run = undo,
          .prepare = prepare_undo,
          .probe = probe_undo,
          .evidence = Evidence::remote,
          .describe = describe_undo,
          .replay = {.rolls_back = rolled_back_ids}};
}

}  // namespace

std::vector<Function> rollout_functions() {
  return {restart_function(), undo_function()};
}

}  // namespace runbook::kubectl
