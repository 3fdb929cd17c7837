// Manifests brought into the cluster and out of it.

#include <fmt/core.h>

#include <set>
#include <sstream>

#include "engine/module/planned_objects.h"
#include "modules/declaration.h"
#include "modules/diff_option.h"
#include "modules/kubectl/deleted_kinds.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/deployment_ids.h"
#include "modules/kubectl/describe.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/ignored_changes.h"
#include "modules/kubectl/manifest_workloads.h"
#include "modules/kubectl/manifests.h"
#include "modules/kubectl/new_types.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/previewed_objects.h"
#include "modules/kubectl/recreated_jobs.h"
#include "modules/kubectl/secret_update.h"
#include "modules/kubectl/words.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

Function diff_function();  ///< diff.cc

namespace {

/// With several manifests some may be applied and others refused: the error lists the first kind.
/// Returns nullopt if the apply has succeeded.
std::optional<Error> apply_error(const Call& call, const tool::Output& ran) {
  std::optional<Error> failure = ran.exit == 0
                                     ? terminating_object_in(ran.err)
                                     : diagnose({"kubectl apply", ran.out, ran.err, ran.exit});
  const Json applied = outcomes_of(call, ran.out);
  if (failure && !applied.empty()) {
    Error& error = *failure;
    if (ran.exit != 0) {
      error.message += fmt::format(" ({} other object{} applied)", applied.size(),
                                   applied.size() == 1 ? " was" : "s were");
    }
    error.detail["applied"] = applied;
    error.with_effect(EffectDone::unknown);
  }
  return failure;
}

Task<tool::Command> apply_command(Call& call) {
  tool::Command command = command_of(
      call, {.name = "apply", .words = {"apply"}, .is_namespaced = is_namespaced(call, "")});
  for (const auto& [option, argument] : {std::pair{"server_side", "--server-side"},
                                         std::pair{"force_conflicts", "--force-conflicts"},
                                         std::pair{"dry_run", "--dry-run=server"}}) {
    if (call.flag(option)) {
      command.arguments.emplace_back(argument);
    }
  }
  if (call.has("field_manager")) {
    command.arguments.push_back("--field-manager=" + call.text("field_manager"));
  }
  co_await add_manifests(call, command);
  co_await reject_decoded_secrets(call);
  co_return command;
}

/// Shows the server's warnings, such as deprecations.
void show_apply_warnings(Call& call, const std::string& err) {
  constexpr std::string_view kPrefix = "Warning: ";
  std::set<std::string> shown;
  std::istringstream lines(err);
  for (std::string line; std::getline(lines, line);) {
    const bool needs_no_action = line.ends_with("will be patched automatically.");
    if (line.starts_with(kPrefix) && !needs_no_action && shown.insert(line).second) {
      call.warn("kubectl_warning",
                "kubectl apply: " + without_objects(line.substr(kPrefix.size())));
    }
  }
}

Task<Json> apply(Call& call) {
  tool::Command command = co_await apply_command(call);
  command.accepted = {0, 1};
  WorkloadChanges workloads(call);
  if (!call.flag("dry_run")) {
    co_await begin_creating_jobs(call);
    std::optional<tool::Command> narrowed = co_await narrow_to_workloads(call, command);
    const std::string applier = call.text_or(
        "field_manager", call.flag("server_side") ? "kubectl" : "kubectl-client-side-apply");
    if (narrowed) {
      co_await workloads.begin(std::move(*narrowed), applier);
    }
  }
  const tool::Output ran = co_await apply_with_new_types(call, command);
  const Json outcomes = outcomes_of(call, ran.out);
  co_await workloads.finish(ran.exit != 0 || has_changed_workload(outcomes), outcomes);
  const tool::Failure failure{"kubectl apply", ran.out, ran.err, ran.exit};
  const bool has_all_outcomes = ran.exit == 0 || diagnose(failure).effect == EffectDone::none;
  if (!call.flag("dry_run") && has_all_outcomes) {
    co_await note_created_jobs(call, std::move(command), outcomes);
  }
  if (const std::optional<Error> error = apply_error(call, ran)) {
    throw Error(*error);
  }
  show_apply_warnings(call, ran.err);
  co_return outcomes;
}

Task<Preview> preview_apply(Call& call) {
  if (call.flag("dry_run")) {  // the call itself changes nothing
    co_return Preview::unchanged(co_await apply(call));
  }
  tool::Command command = co_await apply_command(call);
  co_return co_await preview_manifests(call, std::move(command));
}

/// Whether what is deleted is waited for, and how long.
void add_wait(Call& call, tool::Command& command) {
  command.arguments.emplace_back(call.flag("wait") ? "--wait=true" : "--wait=false");
  if (call.flag("wait")) {
    command.arguments.push_back("--timeout=" +
                                go_duration(call.duration_or("timeout", std::chrono::minutes{10})));
  }
}

void add_chosen(const Call& call, tool::Command& command) {
  if (call.flag("all_namespaces")) {  // without it, those of the namespace of the context
    command.arguments.emplace_back("--all-namespaces");
  }
  if (call.has("object")) {
    command.arguments.push_back(object_of(call));
    return;
  }
  if (!call.has("kind") || !call.has("selector")) {
    refuse(Code::option_missing, "kubectl delete: no objects are specified",
           "set object = \"deployment/web\"; or set both kind and selector; or set one of the "
           "options `file`, `text` or `objects`");
  }
  refuse_option_like("kind", call.text("kind"));
  command.arguments.push_back(call.text("kind"));
  command.arguments.push_back("--selector=" + call.text("selector"));
}

/// `object` and `kind` do not restrict manifests, so more may be deleted than the recipe intends.
void restrict_manifests(const Call& call, tool::Command& command) {
  if (call.has("object") || call.has("kind")) {
    refuse(Code::option_invalid, "kubectl delete: manifests cannot be combined with object or kind",
           "to delete only some objects of the manifests, set the selector option alone");
  }
  if (call.has("selector")) {
    command.arguments.push_back("--selector=" + call.text("selector"));
  }
}

/// "pod/web-1", as --output=name says it.
Json deleted_of(const Call& call, const std::string& out) {
  std::string lines;
  for (const char letter : out) {
    lines += letter == '\n' ? " deleted\n" : std::string(1, letter);
  }
  return outcomes_of(call, lines);
}

Task<tool::Command> delete_command(Call& call) {
  const std::string kind =
      call.has("object") ? kind_of(call.text("object")) : call.text_or("kind", "");
  tool::Command command = command_of(call, {.name = "delete",
                                            .words = {"delete"},
                                            .is_namespaced = is_namespaced(call, kind),
                                            .lasts = true});
  add_wait(call, command);
  for (const char* argument : {"--ignore-not-found", "--output=name"}) {
    command.arguments.emplace_back(argument);
  }
  if (has_manifests(call)) {
    restrict_manifests(call, command);
    co_await add_manifests(call, command);
  } else {
    add_chosen(call, command);
  }
  co_return command;
}

/// Returns the call's command, or those that replace it to keep a Job of an earlier attempt.
Task<std::vector<tool::Command>> guarded_delete_commands(Call& call) {
  std::vector<tool::Command> commands;
  tool::Command whole = co_await delete_command(call);
  const std::optional<std::vector<Json>> jobs = co_await guard_created_jobs(call, whole);
  if (!jobs) {
    std::optional<tool::Command> checked = co_await prepare_deletion(call, std::move(whole));
    if (checked) {
      commands.push_back(std::move(*checked));
    }
    co_return commands;
  }
  for (const Json& job : *jobs) {
    tool::Command command =
        command_of(call, {.name = "delete",
                          .words = {"delete", "job.batch/" + text_at(job, "/metadata/name"),
                                    "--namespace=" + text_at(job, "/metadata/namespace"),
                                    "--ignore-not-found", "--output=name"},
                          .is_namespaced = false,
                          .lasts = true});
    add_wait(call, command);
    commands.push_back(std::move(command));
  }
  co_return commands;
}

Task<Json> delete_objects(Call& call, bool is_preview) {
  std::vector<tool::Command> commands = co_await guarded_delete_commands(call);
  std::string deleted;
  for (tool::Command& command : commands) {
    if (is_preview) {
      command = on_server_only(std::move(command));
      command.timeout = call.duration_or("timeout", std::chrono::minutes{10});
    }
    const tool::Output ran = co_await run(call, std::move(command));
    deleted += ran.out;
  }
  co_await note_deletion(call);
  co_return deleted_of(call, deleted);
}

Task<Json> remove(Call& call) {
  return delete_objects(call, false);
}

Task<Preview> preview_delete(Call& call) {
  Json deleted = co_await delete_objects(call, true);
  Preview preview = Preview::unchanged(std::move(deleted));
  for (const Json& object : preview.result) {
    name_deletion(call, object);
    preview.verdict = Preview::Verdict::change;
    const std::string name = string_field(object, "kind") + "/" + string_field(object, "name");
    add_note(preview, "deletes " + name);
    report_object_change(call, ObjectChange::Action::remove, name);
  }
  co_return preview;
}

Function apply_function() {
  return {.name = "apply",
          .effect = Effect::idempotent,
          .summary = "Applies manifests, creating or updating the objects they describe.",
          .options = with_namespace(with_manifests(
              {{"server_side", Type::boolean, Required::no,
                "use server-side apply, which tracks the manager of each field"},
               {"force_conflicts", Type::boolean, Required::no,
                "take ownership of fields that another field manager owns; requires the "
                "server_side option"},
               {"field_manager", Type::string, Required::no, "name of the field manager"},
               diff_option(),
               {"dry_run", Type::boolean, Required::no,
                "validate on the server without changing anything"},
               {"all_namespaces", Type::boolean, Required::no,
                "let manifests specify other namespaces; objects without one use the namespace "
                "option"}})),
          .returns = {"table[]", "",
                      object_fields({{"outcome", "string",
                                      "created, configured, unchanged or serverside-applied"}})},
          .errors = with_errors({Code::kubernetes_invalid, Code::kubernetes_conflict,
                                 Code::kubernetes_type_unknown, Code::kubernetes_terminating,
                                 Code::kubernetes_not_found, Code::file_not_found,
                                 Code::encoding_invalid, Code::mask_in_input}),
          .run = apply,
          .describe = describe_apply,
          .preview = if_permitted<preview_apply>,
          .replay = {.previews_repeat = true, .deploys = deployed_ids},
          .read_back = read_back_workload};
}

Function delete_function() {
  std::vector<Option> options = with_manifests(
      {{"object", Type::string, Required::no, "kind and name: \"deployment/web\""},
       {"kind", Type::string, Required::no,
        "resource type, such as \"pods\"; requires the selector option"},
       kSelectorOption,
       with_fallback({"wait", Type::boolean, Required::no,
                      "wait until finalizers have run and the objects are deleted"},
                     true),
       with_fallback({"timeout", Type::duration, Required::no, "how long to wait for the deletion"},
                     "10m"),
       kAllNamespacesOption});
  options.front().positional = false;
  options.at(5).positional = true;
  return {.name = "delete",
          .effect = Effect::idempotent,
          .summary =
              "Deletes objects and their dependents. Objects that do not exist are ignored. To "
              "keep a workload's pods, use kubectl.run { \"delete\", \"statefulset/db\", "
              "\"--cascade=orphan\", \"--ignore-not-found\", idempotent = true }.",
          .options = with_namespace(std::move(options)),
          .returns = {"table[]", "the deleted objects, excluding any that did not exist",
                      object_fields({{"outcome", "string", "deleted"}})},
          .errors =
              with_errors({Code::kubernetes_not_ready, Code::kubernetes_type_unknown,
                           Code::kubernetes_invalid, Code::file_not_found, Code::encoding_invalid}),
          .run = remove,
          .describe = describe_delete,
          .preview = if_permitted<preview_delete>,
          .uses_only_names = true};
}

}  // namespace

std::vector<Function> manifest_functions() {
  return {apply_function(), delete_function(), diff_function()};
}

}  // namespace runbook::kubectl
