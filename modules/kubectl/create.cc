// Namespaces and Secrets that shall be there.

#include <fmt/format.h>

#include "engine/module/planned_objects.h"
#include "modules/declaration.h"
#include "modules/kubectl/describe.h"
#include "modules/kubectl/ignored_changes.h"
#include "modules/kubectl/manifests.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/previewed_objects.h"
#include "modules/kubectl/secret_update.h"
#include "modules/masks.h"

namespace runbook::kubectl {

namespace {

Json metadata_of(const Call& call) {
  Json metadata{{"name", call.text("name")}};
  for (const char* field : {"labels", "annotations"}) {
    if (call.has(field)) {
      metadata[field] = call.options().at(field);
    }
  }
  return metadata;
}

Json encoded(const Json& data) {
  Json result = Json::object();
  for (const auto& [key, value] : data.items()) {
    if (!value.is_string()) {
      refuse(Code::option_invalid, fmt::format("data: the value of {} is not a string", key));
    }
    result[key] = to_base64(value.get<std::string>());
  }
  return result;
}

Json secret_object(const Call& call) {
  return {{"apiVersion", "v1"},
          {"kind", "Secret"},
          {"metadata", metadata_of(call)},
          {"type", call.text("type")},
          {"data", encoded(call.options().at("data"))}};
}

// The cluster merges it: the other way of applying keeps a copy of the data in an annotation.
tool::Command secret_command(Call& call) {
  reject_option_masks(call, call.options(), "", kMaskHint);
  tool::Command command = command_of(call, {.name = "apply", .words = {"apply", "--server-side"}});
  if (call.flag("force_conflicts")) {
    command.arguments.emplace_back("--force-conflicts");
  }
  add_object(secret_object(call), command);
  return command;
}

/// Returns a command whose dry run behaves as if the Secret had already been migrated.
tool::Command as_if_migrated(tool::Command command, const SecretUpdate& update) {
  if (!update.migration.empty() && !update.has_conflict) {
    command.arguments.emplace_back("--force-conflicts");
  }
  return command;
}

Task<Json> create_secret(Call& call) {
  tool::Command command = secret_command(call);
  const SecretUpdate update = co_await plan_secret_update(call, secret_object(call));
  if (!update.migration.empty()) {
    // If the server rejects the new data, the Secret must keep its annotation.
    co_await run(call, on_server_only(as_if_migrated(command, update)));
    tool::Command patch = command_of(call, {.name = "patch",
                                            .words = {"patch", "secret/" + call.text("name"),
                                                      "--type=merge", "--patch-file=/dev/stdin"}});
    patch.input = dump_json(update.migration);
    co_await run(call, std::move(patch));
  }
  const tool::Output ran = co_await run(call, std::move(command));
  if (std::optional<Error> error = terminating_object_in(ran.err)) {
    throw error->with_effect(EffectDone::done);
  }
  co_return outcome_of(call, ran.out);
}

Task<Preview> preview_secret(Call& call) {
  const tool::Command command = secret_command(call);
  const SecretUpdate update = co_await plan_secret_update(call, secret_object(call));
  Preview preview = co_await preview_manifests(call, as_if_migrated(command, update));
  if (!update.migration.empty()) {
    preview.verdict = Preview::Verdict::change;
    add_note(preview, "removes the last-applied-configuration annotation");
  }
  for (const std::string& key : update.removed_keys) {
    add_note(preview, fmt::format("removes the key {} from secret/{}", key, call.text("name")));
    report_object_change(call, ObjectChange::Action::remove,
                         fmt::format("key {} of secret/{}", key, call.text("name")));
  }
  preview.result = Json(preview.result.at(0));
  co_return preview;
}

Task<Json> existing_namespace(Call& call) {
  tool::Command command = command_of(call, {.name = "get",
                                            .words = {"get", "namespace/" + call.text("name"),
                                                      "--output=json", "--ignore-not-found"},
                                            .is_namespaced = false});
  const Json found = co_await read_json(call, std::move(command));
  if (found.is_object() && found.at("metadata").contains("deletionTimestamp")) {
    refuse(Code::kubernetes_terminating,
           fmt::format("namespace {} has been terminating since {}", call.text("name"),
                       found.at("metadata").at("deletionTimestamp").get<std::string>()));
  }
  co_return found;
}

/// True if it has these labels and annotations among its own.
bool has_all(const Json& found, const Json& wanted) {
  Json merged = found;
  merged.merge_patch(wanted);
  return merged == found;
}

tool::Command command_with(Call& call, std::vector<std::string> words, const Json& object) {
  const std::string verb = words.front();
  tool::Command command =
      command_of(call, {.name = verb, .words = std::move(words), .is_namespaced = false});
  command.input = dump_json(object);
  return command;
}

struct NamespaceChange {
  Json result;
  std::optional<tool::Command> command{};  ///< none if the namespace is already as requested
};

NamespaceChange namespace_change(Call& call, const Json& found) {
  const std::string name = call.text("name");
  const Json metadata = metadata_of(call);
  NamespaceChange change{
      .result = {{"kind", "namespace"}, {"name", name}, {"outcome", "unchanged"}}};
  if (found.is_null()) {
    const Json object{{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", metadata}};
    change.command = command_with(call, {"create", "--filename=-"}, object);
    change.result["outcome"] = "created";
  } else if (!has_all(found.at("metadata"), metadata)) {
    const Json patch{{"metadata", metadata}};
    change.command = command_with(
        call, {"patch", "namespace/" + name, "--type=merge", "--patch-file=/dev/stdin"}, patch);
    change.result["outcome"] = "configured";
  }
  return change;
}

Task<Json> create_namespace(Call& call) {
  const Json found = co_await existing_namespace(call);
  NamespaceChange change = namespace_change(call, found);
  if (change.command) {
    co_await run(call, std::move(*change.command));
  }
  co_return std::move(change.result);
}

Task<Preview> preview_namespace(Call& call) {
  const Json found = co_await existing_namespace(call);
  NamespaceChange change = namespace_change(call, found);
  Preview preview = Preview::unchanged(std::move(change.result));
  name_outcome(call, preview.result);
  if (change.command) {
    const ObjectsByName changed =
        co_await read_objects(call, on_server_only(std::move(*change.command)));
    for (const auto& [name, object] : changed) {
      add_difference(call, name, found, object, preview);
    }
  }
  co_return preview;
}

const Option kNameOption = positional({"name", Type::string, Required::yes, "name of the object"});
const Option kLabelsOption{"labels", Type::table, Required::no, "{ app = \"web\" }"};
const Option kAnnotationsOption{"annotations", Type::table, Required::no, "{ owner = \"ops\" }"};

Function create_secret_function() {
  return {.name = "create_secret",
          .effect = Effect::idempotent,
          .summary =
              "Creates or updates a Secret. It fails if that would remove a key, unless the "
              "replace option is set. Its values never appear in a command line, log or "
              "annotation.",
          .options = with_namespace(
              {kNameOption,
               positional({"data", Type::table, Required::yes,
                           "string values by key: { password = p.password }"}),
               with_fallback({"type", Type::string, Required::no, "such as kubernetes.io/tls"},
                             "Opaque"),
               kLabelsOption,
               kAnnotationsOption,
               {"replace", Type::boolean, Required::no,
                "remove the keys that an earlier create_secret or kubectl apply has set, and that "
                "data omits"},
               {"force_conflicts", Type::boolean, Required::no,
                "overwrite values that another field manager owns"}}),
          .returns = table_with(object_fields({{"outcome", "string", "serverside-applied"}})),
          .errors = with_errors({Code::kubernetes_invalid, Code::kubernetes_conflict,
                                 Code::kubernetes_terminating, Code::kubernetes_not_found,
                                 Code::tool_output, Code::mask_in_input}),
          .run = create_secret,
          .describe = describe_create_secret,
          .preview = if_permitted<preview_secret>,
          .replay = {.previews_repeat = true}};
}

Function create_namespace_function() {
  return {.name = "create_namespace",
          .effect = Effect::idempotent,
          .summary =
              "Ensures that a namespace exists with the given labels and annotations. Fails if the "
              "namespace is terminating.",
          .options = with_cluster({kNameOption, kLabelsOption, kAnnotationsOption}),
          .returns = table_with({{"kind", "string", "namespace"},
                                 {"name", "string"},
                                 {"outcome", "string", "created, configured or unchanged"}}),
          .errors = with_errors({Code::kubernetes_terminating, Code::kubernetes_invalid}),
          .run = create_namespace,
          .describe = describe_create_namespace,
          .preview = if_permitted<preview_namespace>,
          .reverts_nothing = true};
}

}  // namespace

std::vector<Function> create_functions() {
  return {create_secret_function(), create_namespace_function()};
}

}  // namespace runbook::kubectl
