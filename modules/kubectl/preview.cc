#include "modules/kubectl/preview.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/formats/yaml_writer.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/words.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

Json without_annotation(Json object, const char* name) {
  if (at_path(object, "/metadata/annotations").is_object()) {
    Json& metadata = object.at("metadata");
    metadata.at("annotations").erase(name);
    if (metadata.at("annotations").empty()) {
      metadata.erase("annotations");
    }
  }
  return object;
}

Json without_generated_fields(Json object, bool keeps_status) {
  if (!at_path(object, "/metadata").is_object()) {
    return object;
  }
  if (!keeps_status) {
    object.erase("status");
  }
  for (const char* field :
       {"creationTimestamp", "generation", "managedFields", "resourceVersion", "uid"}) {
    object.at("metadata").erase(field);
  }
  return without_annotation(std::move(object), "deployment.kubernetes.io/revision");
}

Json without_run_secrets(const Call& call, Json value) {
  return change_strings(std::move(value), [&call](std::string_view text) {
    return std::string(call.holds_secret(text) ? kRedacted : text);
  });
}

/// Returns whether a changed value has a secret. Its old value is then likely to be a secret too.
bool replaces_secret(const Call& call, const Json& before, const Json& after) {
  if (before.is_null()) {
    return false;
  }
  const Json operations = Json::diff(before, after);
  return without_run_secrets(call, operations) != operations;
}

/// Returns the text between `prefix` and the next double quote; empty if `prefix` is missing.
std::string quoted_after(const std::string& line, std::string_view prefix) {
  const std::size_t at = line.find(prefix);
  if (at == std::string::npos) {
    return {};
  }
  const std::size_t begin = at + prefix.size();
  return line.substr(begin, line.find('"', begin) - begin);
}

/// Returns whether an error line only reports a Namespace or CRD that is among the outcomes.
bool lacks_own_prerequisite(const std::string& line, const Json& outcomes) {
  const std::string space = quoted_after(line, "namespaces \"");
  const std::string api = quoted_after(line, "\" in version \"");
  const std::string group = "." + api.substr(0, api.find('/'));
  return std::ranges::any_of(outcomes, [&](const Json& outcome) {
    const std::string& kind = string_field(outcome, "kind");
    const std::string& name = string_field(outcome, "name");
    if (kind == "namespace") {
      return name == space && line.ends_with("not found");
    }
    return kind.starts_with("customresourcedefinition.") && name.ends_with(group) &&
           string_field(outcome, "outcome") != "unchanged" &&
           line.find("no matches for kind") != std::string::npos;
  });
}

/// Returns the preview for a dry run that failed only because it does not create the manifests' own
/// Namespace or CRD. Throws the error of any other failure.
Preview preview_of_rejected(const tool::Output& ran, const Json& outcomes) {
  Preview preview = Preview::change();
  for (const Json& outcome : outcomes) {
    add_note(preview, fmt::format("{}/{} {}", string_field(outcome, "kind"),
                                  string_field(outcome, "name"), string_field(outcome, "outcome")));
  }
  std::string unexplained;
  bool is_explained = false;
  for (const std::string& line : telling_lines(ran.err)) {
    if (lacks_own_prerequisite(line, outcomes)) {
      is_explained = true;
    } else if (!line.starts_with("ensure CRDs are installed first")) {
      unexplained += line + "\n";
    }
  }
  if (!is_explained || !unexplained.empty()) {
    throw diagnose({"kubectl apply", ran.out, is_explained ? unexplained : ran.err, ran.exit});
  }
  add_note(preview, "the other objects cannot be previewed until the above exist");
  if (ran.err.find("no matches for kind") != std::string::npos) {
    add_note(preview,
             "warning: kubectl may reject objects whose CustomResourceDefinition is new; apply the "
             "definition in an earlier call");
  }
  return preview;
}

/// Returns the command that gets the live versions of the objects in the manifests of `apply`.
tool::Command live_objects_command(Call& call, const tool::Command& apply) {
  tool::Command get = command_of(call, {.name = "get",
                                        .words = {"get", "--ignore-not-found"},
                                        .is_namespaced = is_namespaced(call, "")});
  std::ranges::copy_if(apply.arguments, std::back_inserter(get.arguments),
                       [](const std::string& argument) {
                         return argument.starts_with("--filename=") || argument == "--recursive";
                       });
  get.input = apply.input;
  return get;
}

}  // namespace

std::string full_name_of(const Json& object) {
  const std::string space = text_at(object, "/metadata/namespace");
  return fmt::format("{}/{}{}", kind_name_of(object), text_at(object, "/metadata/name"),
                     space.empty() ? "" : " in " + space);
}

tool::Command on_server_only(tool::Command command) {
  command.arguments.emplace_back("--dry-run=server");
  command.logged = tool::Logged::nothing;
  return command;
}

Task<ObjectsByName> read_objects(Call& call, tool::Command command) {
  command.arguments.emplace_back("--output=json");
  const Json printed = co_await read_json(call, std::move(command));
  ObjectsByName objects;
  if (text_at(printed, "/kind") == "List") {
    for (const Json& object : at_path(printed, "/items")) {
      objects[full_name_of(object)] = object;
    }
  } else if (!printed.is_null()) {
    objects[full_name_of(printed)] = printed;
  }
  co_return objects;
}

void add_note(Preview& preview, const std::string& line) {
  preview.note += (preview.note.empty() ? "" : "\n") + line;
}

void add_difference(const Call& call, const std::string& name, const Json& before,
                    const Json& after, Preview& preview, const std::function<Json(Json)>& hide) {
  // A controller may have updated the status between the two requests.
  const bool keeps_status =
      at_path(before, "/metadata/resourceVersion") == at_path(after, "/metadata/resourceVersion");
  Json old = without_generated_fields(before, keeps_status);
  Json now = without_generated_fields(after, keeps_status);
  if (old == now) {
    return;
  }
  preview.verdict = Preview::Verdict::change;
  constexpr const char* kCopy = "kubectl.kubernetes.io/last-applied-configuration";
  old = without_annotation(std::move(old), kCopy);
  now = without_annotation(std::move(now), kCopy);
  if (old == now) {
    add_note(preview, name + ": only the last-applied-configuration annotation changes");
    return;
  }
  const auto shown = [&](const Json& object) {
    return object.is_null() ? std::string() : dump_yaml(without_run_secrets(call, hide(object)));
  };
  Difference difference{.name = name, .before = shown(old), .after = shown(now)};
  const bool is_secret = text_at(now.is_null() ? old : now, "/kind") == "Secret";
  if (is_secret || difference.before == difference.after || replaces_secret(call, old, now)) {
    difference = {.name = name, .before = "old", .after = "new", .is_sensitive = true};
  }
  if (difference.is_sensitive && (old.is_null() || now.is_null())) {
    add_note(preview, (old.is_null() ? "creates " : "deletes ") + name);
    return;
  }
  preview.differences.push_back(std::move(difference));
}

Task<Preview> preview_manifests(Call& call, tool::Command apply) {
  tool::Command get = live_objects_command(call, apply);
  apply = on_server_only(std::move(apply));
  // With --output=json, kubectl prints no outcomes, and nothing at all if any object is rejected.
  tool::Command listing = apply;
  listing.accepted = {0, 1};
  const tool::Output ran = co_await run(call, std::move(listing));
  Preview preview = Preview::unchanged(outcomes_of(call, ran.out));
  if (ran.exit != 0) {
    co_return preview_of_rejected(ran, preview.result);
  }
  ObjectsByName live = co_await read_objects(call, std::move(get));
  const ObjectsByName applied = co_await read_objects(call, std::move(apply));
  if (applied.empty() || preview.result.empty()) {
    refuse(Code::tool_output, "kubectl did not report the result of its dry run");
  }
  for (const auto& [name, object] : applied) {
    add_difference(call, name, live[name], object, preview);
  }
  co_return preview;
}

Task<Preview> unknown_if_denied(Task<Preview> preview) {
  try {
    co_return co_await std::move(preview);
  } catch (const Error& error) {
    const bool is_unsupported = error.message.find("does not support dry run") != std::string::npos;
    // kubectl scale reports a denial as missing input.
    const bool is_denied = error.code == Code::kubernetes_forbidden ||
                           error.message.find("is forbidden: User") != std::string::npos;
    if (!is_denied && !is_unsupported) {
      throw;
    }
    co_return Preview::unknown("the cluster denied the dry run: " + error.message);
  }
}

}  // namespace runbook::kubectl
