// Rolls a workload back, and waits until the target serves. An interrupted or failed rollback
// chooses the same target again, and then does only what is left.

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "modules/content_check.h"
#include "modules/declaration.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/deployment_ids.h"
#include "modules/kubectl/describe.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/progress.h"
#include "modules/kubectl/rollout.h"
#include "modules/kubectl/waiting.h"
#include "modules/kubectl/workload.h"
#include "modules/kubectl/workload_fields.h"
#include "modules/kubectl/workload_history.h"
#include "modules/kubectl/workload_restore.h"
#include "modules/rollback_rule.h"

namespace runbook::kubectl {
namespace {

bool is_reverting(const tool::RunChange& change) {
  return change.state == tool::RunChange::State::reverting;
}

Json undo_result(Json identity, const Json& intent) {
  identity["from"] = intent.at("from");
  identity["to"] = intent.at("to");
  const Json fields = at_path(intent, "/fields");
  for (const auto& field : fields.items()) {
    if (!field.key().starts_with(kAppliedField)) {
      identity["fields"].push_back(field.key());
    }
  }
  return identity;
}

/// Returns the revision with this fingerprint. The live one need not be listed.
std::optional<Revision> revision_with(const std::string& print, const Json& workload,
                                      const WorkloadHistory& history) {
  const auto match = std::ranges::find(history.revisions, print, &Revision::print);
  if (match != history.revisions.end()) {
    return *match;
  }
  const Json pod = at_path(workload, "/spec/template");
  if (print != template_print(pod)) {
    return std::nullopt;
  }
  return Revision{history.live.number, print, history.live.content, "", plain_template(pod)};
}

Revision choose_revision(Call& call, const Json& workload, const WorkloadHistory& history,
                         tool::RunChanges& changes) {
  close_interrupted_changes(changes.all(), workload, history.live);
  for (tool::RunChange& change : changes.all()) {
    if (is_reverting(change)) {  // a live template does not show that this rollback has finished
      change.state = tool::RunChange::State::made;
    }
  }
  const tool::ObjectRevision chosen = changes.choose_target(
      {.name = object_of(call),
       .noun = "revision",
       .live = history.live,
       .kept = history.rated,
       .has_unrecorded_changes = has_unrecorded_changes(call, workload),
       .conflict_code = Code::kubernetes_conflict,
       .missing_code = Code::kubernetes_not_found,
       .history_command = rollout_command_text(call, "history", workload),
       .rollback_command = rollout_command_text(call, "undo", workload) + " --to-revision="});
  const auto match = std::ranges::find(history.revisions, chosen.number, &Revision::number);
  const std::string live = template_print(at_path(workload, "/spec/template"));
  return match != history.revisions.end()
             ? *match
             : revision_with(live, workload, history).value_or(Revision());
}

/// Adds what the reverted changes need to the intent, and names what the rollback cannot restore.
void plan_fields(Call& call, const Json& workload, const Revision& target,
                 const std::vector<tool::RunChange>& changes, Json& intent) {
  intent["fields"] = reverted_fields(changes, workload);
  std::vector<std::string> remaining;
  for (const std::string& name : drop_lost_annotations(intent["fields"], target)) {
    remaining.push_back("the annotation " + name);
  }
  for (const tool::RunChange& change : changes) {
    if (!is_reverting(change)) {
      continue;
    }
    if (!text_at(change.detail, "/applier").empty()) {
      intent["applier"] = change.detail.at("applier");
    }
    for (const Json& name : at_path(change.detail, "/others")) {
      if (std::ranges::find(remaining, name.get<std::string>()) == remaining.end()) {
        remaining.push_back(name.get<std::string>());
      }
    }
  }
  if (!remaining.empty()) {
    call.notice(fmt::format("note: the rollback of {} leaves these as the run has applied them: {}",
                            object_of(call), fmt::join(remaining, ", ")));
  }
}

/// Returns whether an earlier attempt has restored this template. Its numbers then stay valid.
bool continue_earlier_intent(const Call& call, Json& intent) {
  for (const Json& earlier : call.failed_intents()) {
    if (earlier.at("to_print") == intent.at("from_print") &&
        earlier.at("to_print") == intent.at("to_print") &&
        text_at(earlier, "/object") == object_of(call)) {
      intent["from"] = earlier.at("from");
      intent["to"] = earlier.at("to");
      return true;
    }
  }
  return false;
}

Task<Intent> prepare_undo(Call& call) {
  const Json workload = co_await object_to_roll(call, "rollout_undo");
  const WorkloadHistory history = co_await read_workload_history(call, workload);
  tool::RunChanges changes(call, live_object_id(call, workload));
  const Revision target = choose_revision(call, workload, history, changes);
  Json intent{{"object", object_of(call)},
              {"from", history.live.number},
              {"to", target.number},
              {"from_print", template_print(at_path(workload, "/spec/template"))},
              {"to_print", target.print},
              {"fields", Json::object()}};
  if (!call.has("revision")) {
    plan_fields(call, workload, target, changes.all(), intent);
  } else if (text_at(workload, "/kind") == "Deployment" && intent.at("from") != intent.at("to")) {
    intent["fields"] = annotation_fields(target.annotations, workload);  // as kubectl does
  }
  const bool is_continued = continue_earlier_intent(call, intent);
  intent["rolls_back"] =
      rolled_back_ids(call.options(), undo_result(identity_of(workload), intent));
  intent["text"] = fmt::format("{} from revision {} back to {}", object_of(call),
                               intent.at("from").dump(), intent.at("to").dump());
  if (!intent.at("rolls_back").empty()) {
    std::vector<Json> reverted(1, workload);
    co_await withdraw_objects(call, std::move(reverted));
  } else if (!call.has("revision") && !is_continued) {
    tool::announce_no_rollback(call, object_of(call), "revision", target.number);
    intent["text"] = fmt::format("{} stays at revision {}", object_of(call), target.number);
    if (std::ranges::none_of(changes.all(), is_reverting)) {
      intent["kept"] = identity_of(workload);
    }
  }
  co_return Intent{std::move(intent), {}};
}

/// Returns null if it does not exist.
Task<Json> read_managed_workload(Call& call) {
  std::vector<std::string> words{"get", object_of(call), "--output=json", "--show-managed-fields",
                                 "--ignore-not-found"};
  tool::Command command = command_of(call, {.name = "get", .words = std::move(words)});
  co_return co_await read_json(call, std::move(command));
}

/// Returns the patched workload. Sends nothing if there are no operations.
Task<Json> send_operations(Call& call, Json workload, Json operations) {
  if (operations.empty()) {
    co_return workload;
  }
  const std::string manager = restoring_manager(workload, text_at(call.intent(), "/applier"));
  std::vector<std::string> words{"patch",
                                 object_of(call),
                                 "--type=json",
                                 "--patch-file=/dev/stdin",
                                 "--output=json",
                                 "--show-managed-fields",
                                 "--field-manager=" + manager};
  tool::Command command = command_of(call, {.name = "patch", .words = std::move(words)});
  command.input = dump_json(operations);
  co_return co_await read_json(call, std::move(command));
}

/// Returns the operations that the workload still needs, or nullopt if the target is gone.
Task<std::optional<Json>> pending_operations(Call& call, Json workload) {
  const WorkloadHistory history = co_await read_workload_history(call, workload);
  const std::optional<Revision> target =
      revision_with(text_at(call.intent(), "/to_print"), workload, history);
  if (!target) {
    co_return std::nullopt;
  }
  co_return restore_operations(workload, *target, call.intent().at("fields"));
}

/// Returns the workload with the target's template.
Task<Json> restore_workload(Call& call) {
  const Json workload = co_await read_managed_workload(call);
  const std::string print = template_print(at_path(workload, "/spec/template"));
  std::optional<Json> operations;
  if (call.intent().at("from_print") == print) {
    operations = co_await pending_operations(call, workload);
  }
  if (!operations) {
    refuse(Code::kubernetes_conflict,
           fmt::format("kubectl rollout_undo: someone has just changed {}. Nothing was rolled back",
                       object_of(call)),
           "try again: runbook resume");
  }
  co_return co_await send_operations(call, workload, std::move(*operations));
}

Task<void> wait_until_serving(Call& call, Json restored) {
  const Json handover = handover_operations(restored, text_at(call.intent(), "/applier"));
  co_await send_operations(call, restored, handover);
  const std::string object = object_of(call);
  tool::ContentCheck content(workload_content(restored));
  Goal goal{.aim = "the rollback of " + object,
            .kind = kind_of(object),
            .words = {object},
            .look = rollout_of};
  goal.check = [&](const Json& live) {
    content.require(workload_content(live), Code::kubernetes_conflict, object,
                    rollout_command_text(call, "history", live));
  };
  co_await wait_for(call, std::move(goal));
}

Json finish_undo(Call& call, const Json& identity) {
  const std::string id = deployment_id(call, text_at(identity, "/namespace"),
                                       text_at(identity, "/kind"), text_at(identity, "/name"));
  tool::RunChanges(call, id).finish_rollback();
  return undo_result(identity, call.intent());
}

Task<Json> undo(Call& call) {
  if (call.intent().contains("kept")) {
    co_return finish_undo(call, call.intent().at("kept"));
  }
  const Json restored = co_await restore_workload(call);
  try {
    co_await wait_until_serving(call, restored);
  } catch (Error& error) {
    error.effect = EffectDone::done;
    throw;
  }
  co_return finish_undo(call, identity_of(restored));
}

Task<Outcome> probe_undo(Call& call) {
  const Json& intent = call.intent();
  if (intent.contains("kept")) {
    co_return Outcome::done(finish_undo(call, intent.at("kept")));
  }
  const Json workload = co_await read_managed_workload(call);
  const std::string print = template_print(at_path(workload, "/spec/template"));
  if (intent.at("to_print") != print) {
    co_return workload.is_null() || intent.at("from_print") == print
        ? Outcome::not_done()
        : Outcome::cannot_tell(fmt::format("{} matches neither its previous state nor revision {}: "
                                           "it was changed outside this call",
                                           object_of(call), intent.at("to").dump()));
  }
  if (intent.contains("fields")) {  // an earlier version's rollback ended with its template
    const std::optional<Json> pending = co_await pending_operations(call, workload);
    if (!pending.value_or(Json()).empty() || !rollout_of(workload).is_done ||
        !handover_operations(workload, text_at(intent, "/applier")).empty()) {
      co_return Outcome::partly_done(
          fmt::format("the rollback of {} has begun, but is not complete", object_of(call)));
    }
  }
  co_return Outcome::done(finish_undo(call, identity_of(workload)));
}

}  // namespace

Function undo_function() {
  return {.name = "rollout_undo",
          .effect = Effect::once,
          .summary =
              "Reverts the run's change of a Deployment, StatefulSet or DaemonSet, or restores the "
              "pod template of a revision. Waits until the rollout is complete.",
          .options = with_waiting({kObjectOption, tool::target_option("revision")}),
          .returns = table_with(object_fields(
              {{"from", "integer", "revision before the rollback"},
               {"to", "integer", "revision that was restored"},
               {"fields", "string[]?",
                "what was restored besides the pod template, such as \"/spec/replicas\""}})),
          .errors = with_errors({Code::kubernetes_not_found, Code::kubernetes_invalid,
                                 Code::kubernetes_conflict, Code::kubernetes_not_ready,
                                 Code::kubernetes_will_not_heal, Code::tool_output}),
          .identity = rollout_identity,
          .run = undo,
          .prepare = prepare_undo,
          .probe = probe_undo,
          .evidence = Evidence::remote,
          .describe = describe_undo,
          .replay = {.rolls_back = rolled_back_ids}};
}

}  // namespace runbook::kubectl
