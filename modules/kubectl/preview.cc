#include "modules/kubectl/preview.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/module/planned_objects.h"
#include "modules/diff_option.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/field_migration.h"
#include "modules/kubectl/ignored_changes.h"
#include "modules/kubectl/object_difference.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/previewed_objects.h"
#include "modules/kubectl/words.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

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
  return preview;
}

/// Like add_difference(), but includes the fields that only the real server-side apply removes.
void add_applied_object(Call& call, const std::string& name, const Json& live, Json dry_run,
                        Preview& preview) {
  const FieldMigration migration =
      call.flag("server_side") ? field_migration(live, dry_run) : FieldMigration();
  const std::vector<std::string> notes = migration.notes(name);
  if (!notes.empty()) {  // the annotation is not the only change
    const auto annotation = Json::json_pointer("/metadata/annotations") / kLastApplied;
    dry_run[annotation] = live.value(annotation, Json());
  }
  add_difference(call, name, live, dry_run, preview);
  for (const std::string& line : notes) {
    add_note(preview, line);
  }
  for (const std::string& field : migration.removed) {
    preview.verdict = Preview::Verdict::change;
    report_object_change(call, ObjectChange::Action::remove, fmt::format("{} of {}", field, name));
  }
  if (migration.is_incomplete && preview.verdict == Preview::Verdict::unchanged) {
    preview.verdict = Preview::Verdict::unknown;
  }
}

}  // namespace

tool::Command with_manifests_of(Call& call, const tool::Command& source,
                                const std::vector<std::string>& words) {
  tool::Command command = command_of(
      call, {.name = words.front(), .words = words, .is_namespaced = is_namespaced(call, "")});
  std::ranges::copy_if(source.arguments, std::back_inserter(command.arguments),
                       [](const std::string& argument) {
                         return argument.starts_with("--filename=") || argument == "--recursive";
                       });
  command.input = source.input;
  command.env = source.env;
  return command;
}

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

void add_difference(Call& call, const std::string& name, const Json& before, const Json& after,
                    Preview& preview, const std::function<Json(Json)>& hide) {
  name_object(call, after.is_null() ? before : after);
  std::optional<Difference> difference = object_difference(name, before, after, hide);
  if (!difference) {
    return;
  }
  preview.verdict = Preview::Verdict::change;
  if (before.is_null()) {
    report_object_change(call, ObjectChange::Action::create, name);
  } else if (after.is_null()) {
    report_object_change(call, ObjectChange::Action::remove, name);
  }
  const bool is_secret = text_at(after.is_null() ? before : after, "/kind") == "Secret";
  if (difference->before == difference->after) {
    add_note(preview, name + kOnlyLastAppliedChanges);
  } else if (is_secret && (before.is_null() || after.is_null())) {
    add_note(preview, (before.is_null() ? "creates " : "deletes ") + name);
  } else {
    difference->is_sensitive = difference->is_sensitive || is_secret || hides_diff(call);
    preview.differences.push_back(std::move(*difference));
  }
}

Task<Preview> preview_manifests(Call& call, tool::Command apply) {
  tool::Command get = with_manifests_of(call, apply, {"get", "--ignore-not-found"});
  apply = on_server_only(std::move(apply));
  // With --output=json, kubectl prints no outcomes, and nothing at all if any object is rejected.
  tool::Command listing = apply;
  listing.accepted = {0, 1};
  const tool::Output ran = co_await run(call, std::move(listing));
  Preview preview = Preview::unchanged(outcomes_of(call, ran.out));
  const std::optional<Error> terminating = terminating_object_in(ran.err);
  if (ran.exit != 0 || terminating) {
    const Error error =
        ran.exit != 0 ? diagnose({"kubectl apply", ran.out, ran.err, ran.exit}) : *terminating;
    if (ran.exit == 0 || is_rejected_by_object(error)) {
      const ObjectsByName existing = co_await read_objects(call, std::move(get));
      for (const auto& [name, object] : existing) {
        name_object(call, object);
      }
      throw_rejection(call, error);
    }
    co_return preview_of_rejected(ran, preview.result);
  }
  if (call.flag("server_side")) {
    get.arguments.emplace_back("--show-managed-fields");
    apply.arguments.emplace_back("--show-managed-fields");
  }
  ObjectsByName live = co_await read_objects(call, std::move(get));
  const ObjectsByName applied = co_await read_objects(call, std::move(apply));
  if (applied.empty() || preview.result.empty()) {
    refuse(Code::tool_output, "kubectl did not report the result of its dry run");
  }
  for (const auto& [name, object] : applied) {
    add_applied_object(call, name, live[name], object, preview);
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
