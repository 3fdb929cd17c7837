// Any field of an object. Merging twice is merging once; a JSON patch may add to a list, so it is
// bound to the object as it was and signed with a field manager of its own: it happens once, and
// one can see whether it did.

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/id.h"
#include "modules/declaration.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/deployed_workloads.h"
#include "modules/kubectl/deployment_ids.h"
#include "modules/kubectl/describe.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/ignored_changes.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/previewed_objects.h"
#include "modules/kubectl/workload.h"
#include "modules/masks.h"

namespace runbook::kubectl {

namespace {

std::string type_of(const Json& options) {
  return options.value("type", "strategic");
}

Effect effect_of_patch(const Json& options) {
  return options.value("type", "") == "json" ? Effect::once : Effect::idempotent;
}

Json patch_of(const Call& call) {
  const Json& given = call.options().at("patch");
  Json patch = given.is_string() ? parse_json(given.get<std::string>(), "patch") : given;
  if (patch.is_array() != (type_of(call.options()) == "json")) {
    refuse(
        Code::option_invalid,
        "patch: must be a list of operations for a JSON patch, and a table of fields otherwise",
        "type = \"json\" takes { { op = \"add\", path = \"/metadata/labels/a\", value = \"b\" } }");
  }
  reject_option_masks(call, patch, "patch", kMaskHint);
  return patch;
}

/// null if the cluster does not have it.
Task<Json> object_to_patch(Call& call) {
  const std::string object = object_of(call);
  tool::Command command = command_of(
      call,
      {.name = "get",
       .words = {"get", object, "--output=json", "--show-managed-fields", "--ignore-not-found"},
       .is_namespaced = is_namespaced(call, kind_of(object))});
  co_return co_await read_json(call, std::move(command));
}

/// Without what changes by itself.
Json settled_part(Json object) {
  object.erase("status");
  Json& metadata = object.at("metadata");
  metadata.erase("managedFields");
  metadata.erase("resourceVersion");
  if (metadata.contains("annotations")) {
    metadata.at("annotations").erase("deployment.kubernetes.io/revision");
  }
  return object;
}

std::string print_of(const Json& object) {
  return to_hex(sha256(settled_part(object).dump()));
}

Task<Intent> prepare_patch(Call& call) {
  patch_of(call);
  const Json object = co_await object_to_patch(call);
  if (object.is_null()) {
    refuse(Code::kubernetes_not_found,
           fmt::format("kubectl patch: {} does not exist", object_of(call)));
  }
  const std::string manager = "runbook-" + new_uuid().substr(0, 8);
  co_return Intent{
      {{"resource_version", text_at(object, "/metadata/resourceVersion")},
       {"print", print_of(object)},
       {"manager", manager},
       {"text", fmt::format("patch of {} as field manager {}", object_of(call), manager)}},
      {}};
}

// The cluster refuses the first operation if the object is another by now.
Json bound(Json patch, const std::string& version) {
  patch.insert(patch.begin(),
               Json{{"op", "replace"}, {"path", "/metadata/resourceVersion"}, {"value", version}});
  return patch;
}

tool::Command patch_command(Call& call) {
  const std::string object = object_of(call);
  const std::string type = type_of(call.options());
  return command_of(call, {.name = "patch",
                           .words = {"patch", object, "--type=" + type, "--patch-file=/dev/stdin"},
                           .is_namespaced = is_namespaced(call, kind_of(object))});
}

/// kubectl patch cannot ask for strict validation, so a dry run finds the fields that the server
/// would discard. Any other failure is left to the patch itself.
Task<void> validate_fields(Call& call) {
  tool::Command command = on_server_only(patch_command(call));
  command.input = dump_json(patch_of(call));
  command.accepted = {0, 1};
  const tool::Output ran = co_await run(call, std::move(command));
  reject_unknown_fields(object_of(call), ran.err, EffectDone::none);
}

Task<Preview> preview_patch(Call& call) {
  tool::Command command = on_server_only(patch_command(call));
  command.input = dump_json(patch_of(call));
  command.arguments.emplace_back("--output=json");
  const Json live = co_await object_to_patch(call);
  tool::expect_json(command);
  Json patched;
  try {
    const tool::Output ran = co_await run(call, std::move(command));
    reject_unknown_fields(object_of(call), ran.err, EffectDone::none);
    patched = tool::json_in(ran, "kubectl patch");
  } catch (const Error& error) {
    if (!live.is_null()) {
      name_object(call, live);
    }
    throw_rejection(call, error);
  }
  Preview preview = Preview::unchanged(identity_of(patched));
  add_difference(call, full_name_of(patched), live, patched, preview);
  preview.result["outcome"] = "patched";
  preview.result["changed"] = preview.verdict == Preview::Verdict::change;
  co_return preview;
}

Error error_of(const tool::Output& ran) {
  return diagnose({"kubectl patch", ran.out, ran.err, ran.exit});
}

/// Binds the patch to the object's new version if only its status has changed in the meantime, as
/// during a rollout. Any other change may be this patch, sent by an interrupted attempt.
Task<tool::Output> run_json_patch(Call& call, tool::Command& command, Json content) {
  constexpr int kAttempts = 10;
  command.arguments.push_back("--field-manager=" + call.intent().at("manager").get<std::string>());
  auto version = call.intent().at("resource_version").get<std::string>();
  for (int attempt = 1;; ++attempt) {
    command.input = dump_json(bound(content, version));
    tool::Output ran = co_await run(call, command);
    if (ran.exit == 0 || attempt == kAttempts || error_of(ran).code != Code::kubernetes_conflict) {
      co_return ran;
    }
    const Json object = co_await object_to_patch(call);
    if (object.is_null() || call.intent().at("print") != print_of(object)) {
      co_return ran;
    }
    version = text_at(object, "/metadata/resourceVersion");
  }
}

Task<Json> patch(Call& call) {
  const Json content = patch_of(call);
  co_await validate_fields(call);
  tool::Command command = patch_command(call);
  command.accepted = {0, 1};
  WorkloadChanges workloads(call);
  const bool may_change_template = dump_json(content).find("template") != std::string::npos;
  if (may_change_template) {
    co_await workloads.begin(command, "");
  }
  tool::Output ran;
  if (type_of(call.options()) == "json") {
    ran = co_await run_json_patch(call, command, content);
  } else {
    command.input = dump_json(content);
    ran = co_await run(call, command);
  }
  if (ran.exit != 0) {
    const Error error = error_of(ran);
    if (error.effect == EffectDone::none) {
      co_await workloads.finish(false, Json::array());
    }
    throw error;
  }
  Json result = outcome_of(call, ran.out);
  if (!may_change_template) {
    co_await note_kept_templates(call, patch_command(call), result);
  }
  const bool is_changed = ran.out.find("(no change)") == std::string::npos;
  result["changed"] = is_changed;
  const Json outcomes(1, result);
  co_await workloads.finish(is_changed, outcomes);
  reject_unknown_fields(object_of(call), ran.err, EffectDone::done);  // if the dry run has failed
  co_return result;
}

bool has_manager(const Json& object, const Json& manager) {
  const Json fields = at_path(object, "/metadata/managedFields");
  return fields.is_array() && std::any_of(fields.begin(), fields.end(), [&](const Json& entry) {
           return entry.value("manager", Json()) == manager;
         });
}

Task<Outcome> probe_patch(Call& call) {
  const Json object = co_await object_to_patch(call);
  if (object.is_null()) {
    co_return Outcome::not_done();  // the next attempt says that it is gone
  }
  if (has_manager(object, call.intent().at("manager"))) {
    finish_workload_change(call, object, Json::array());
    Json result = identity_of(object);
    result["outcome"] = "patched";
    result["changed"] = true;
    co_return Outcome::done(std::move(result));
  }
  if (call.intent().at("print") == print_of(object)) {
    co_return Outcome::not_done();
  }
  co_return Outcome::cannot_tell(fmt::format(
      "{} has changed and does not list field manager {}; the patch may have been overwritten",
      object_of(call), call.intent().at("manager").get<std::string>()));
}

}  // namespace

Function patch_function() {
  return {
      .name = "patch",
      .effect = Effect::idempotent,
      .effect_of = effect_of_patch,
      .summary =
          "Patches fields of an object, and rejects unknown ones. A JSON patch is non-idempotent "
          "(effect class `once`); the "
          "other patch types are idempotent.",
      .options = with_namespace(
          {kObjectOption,
           positional(
               {"patch", Type::data, Required::yes,
                "table of fields, or a JSON string; with type = \"json\", a list of operations"}),
           with_fallback({"type",
                          Type::string,
                          Required::no,
                          "patch type; \"strategic\" merges lists by key and does not support "
                          "custom resources",
                          {"strategic", "merge", "json"}},
                         "strategic")}),
      .returns =
          table_with(object_fields({{"outcome", "string", "patched"},
                                    {"changed", "boolean", "false if the patch changed nothing"}})),
      .errors = with_errors({Code::kubernetes_not_found, Code::kubernetes_invalid,
                             Code::kubernetes_conflict, Code::kubernetes_type_unknown,
                             Code::json_invalid, Code::tool_output, Code::mask_in_input}),
      .run = patch,
      .prepare = prepare_patch,
      .probe = probe_patch,
      .evidence = Evidence::remote,
      .describe = describe_patch,
      .preview = if_permitted<preview_patch>,
      .replay = {.previews_repeat = true, .deploys = deployed_ids},
      .read_back = read_back_workload};
}

}  // namespace runbook::kubectl
