#include "modules/helm/preview.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "modules/declaration.h"
#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/helm/diff.h"
#include "modules/helm/discarded_fields.h"
#include "modules/helm/hiding.h"
#include "modules/helm/manifest_diff.h"
#include "modules/helm/record.h"
#include "modules/helm/reinstall.h"
#include "modules/helm/release_changes.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/previewed_objects.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

using kubectl::add_note;
using kubectl::ObjectsByName;
using kubectl::text_at;

/// The objects of a release in the cluster, before and after the upgrade.
struct LiveComparison {
  ObjectsByName before;
  ObjectsByName after;
  std::string conflict;  ///< why helm would reject the upgrade; empty if it would not
};

void note_change(Preview& preview, const std::string& line) {
  preview.verdict = Preview::Verdict::change;
  add_note(preview, line);
}

bool is_kept_by_policy(const Json& object) {
  return text_at(object, "/metadata/annotations/helm.sh~1resource-policy") == "keep";
}

bool uses_server_side_apply(const Json& record) {
  return text_at(record, "/apply_method") == "ssa";
}

Task<ObjectsByName> read_live_objects(Call& call, std::vector<Json> objects) {
  if (objects.empty()) {
    co_return ObjectsByName();
  }
  const Json list{{"apiVersion", "v1"}, {"kind", "List"}, {"items", std::move(objects)}};
  tool::Command command = kubectl_with_input(call, {"get", "--ignore-not-found"}, dump_json(list));
  co_return co_await kubectl::read_objects(call, std::move(command));
}

Task<ObjectsByName> apply_as_helm(Call& call, std::vector<Json> objects, bool forces) {
  if (objects.empty()) {
    co_return ObjectsByName();
  }
  tool::Command command = apply_command(call, std::move(objects), true, forces);
  co_return co_await kubectl::read_objects(call, std::move(command));
}

/// The cluster drops the namespace that objects_as_sent() gives to a cluster-scoped custom
/// resource.
bool is_live(const ObjectsByName& live, Json object) {
  if (live.contains(kubectl::full_name_of(object))) {
    return true;
  }
  object.at("metadata").erase("namespace");
  return live.contains(kubectl::full_name_of(object));
}

Task<LiveComparison> compare_with_cluster(Call& call, const UpgradePlan& plan) {
  const std::vector<Json> wanted = co_await objects_as_sent(call, plan.planned);
  std::vector<Json> all = co_await objects_as_sent(call, plan.deployed);
  all.insert(all.end(), wanted.begin(), wanted.end());
  ObjectsByName distinct;
  std::erase_if(all, [&distinct](const Json& object) {
    return !distinct.emplace(kubectl::full_name_of(object), nullptr).second;
  });
  LiveComparison comparison;
  comparison.before = co_await read_live_objects(call, std::move(all));
  std::vector<Json> existing;
  for (const Json& object : wanted) {
    if (is_live(comparison.before, object)) {
      existing.push_back(object);
    } else {  // its namespace may be missing too, so the cluster cannot be asked
      comparison.after[kubectl::full_name_of(object)] = object;
    }
  }
  const bool may_conflict = uses_server_side_apply(plan.deployed) && !call.flag("force_conflicts");
  ObjectsByName applied;
  try {
    applied = co_await apply_as_helm(call, existing, !may_conflict);
  } catch (const Error& error) {
    if (error.code != Code::kubernetes_conflict || error.transient) {
      throw;
    }
    comparison.conflict = error.message;
  }
  if (!comparison.conflict.empty()) {
    applied = co_await apply_as_helm(call, existing, true);
  }
  comparison.after.merge(applied);
  std::erase_if(comparison.before, [&comparison](const auto& entry) {
    return !comparison.after.contains(entry.first) && is_kept_by_policy(entry.second);
  });
  co_return comparison;
}

ObjectsByName recorded_objects(const Json& record) {
  ObjectsByName objects;
  for (const Json& object : objects_of(record)) {
    objects[kubectl::full_name_of(object)] = object;
  }
  return objects;
}

void add_differences(Call& call, const UpgradePlan& plan, ObjectsByName before, ObjectsByName after,
                     Preview& preview) {
  std::vector<Json> all = joined(objects_of(plan.deployed, true), objects_of(plan.planned, true));
  for (const auto& [name, object] : before) {
    all.push_back(object);
    after.try_emplace(name);
  }
  const HiddenSecrets hidden(all);
  const auto hide = [&hidden](const Json& object) { return hidden.in_object(object); };
  for (const auto& [name, object] : after) {
    kubectl::add_difference(call, name, before[name], object, preview, hide);
  }
}

/// A server-side dry run does not remove the fields that a client-side apply has set.
void note_dropped_fields(const ObjectsByName& before, const ObjectsByName& after,
                         Preview& preview) {
  for (const auto& [name, object] : before) {
    if (!after.contains(name)) {
      continue;
    }
    for (const std::string& field : dropped_fields(object, after.at(name))) {
      note_change(preview, fmt::format("removes {} from {}", field, name));
    }
  }
}

/// Returns whether a hook or a flag may get past an object that the dry run rejects.
bool may_avoid_rejection(const Call& call, const UpgradePlan& plan) {
  return runs_hook_first(call, plan.planned, plan.is_install) || plan.crds.may_change ||
         flag_is(call, "force", true) || flag_is(call, "force-replace", true) ||
         flag_is(call, "server-side", false);
}

/// Returns whether helm's own request would get this error. A client-side merge can produce a valid
/// object where the dry run does not, but it cannot change an immutable field either.
bool rejects_upgrade(const Error& error, const UpgradePlan& plan) {
  return kubectl::is_rejected_by_object(error) ||
         (error.code == Code::kubernetes_invalid && uses_server_side_apply(plan.deployed) &&
          error.message.find("is invalid") != std::string::npos);
}

/// Names the release and the objects of one of its revisions, which may be null.
void name_release(Call& call, const Json& record) {
  kubectl::name_outcome(
      call,
      {{"kind", "release"}, {"name", call.text("release")}, {"namespace", call.text("namespace")}});
  for (const Json& object : objects_of(record)) {
    kubectl::name_object(call, object);
  }
}

/// Adds the changes to the release's objects. If the live objects cannot be compared and nothing
/// else changes, the verdict becomes unknown.
Task<void> add_object_changes(Call& call, const UpgradePlan& plan, bool has_new_manifest,
                              Preview& preview) {
  std::optional<LiveComparison> live;
  try {
    live = co_await compare_with_cluster(call, plan);
  } catch (const Error& error) {
    if (rejects_upgrade(error, plan) && !may_avoid_rejection(call, plan)) {
      kubectl::throw_rejection(
          call,
          Error(
              error.code, "the cluster would reject this upgrade: " + error.message,
              "correct the chart or its values. To change an immutable field, delete the object in "
              "an earlier step"));
    }
    add_note(preview, "cannot compare with the live objects: " + error.message);
    if (preview.verdict == Preview::Verdict::unchanged) {
      preview.verdict = Preview::Verdict::unknown;
    }
  }
  if (live) {
    add_differences(call, plan, std::move(live->before), std::move(live->after), preview);
  }
  if (live && !live->conflict.empty()) {
    if (!may_avoid_rejection(call, plan)) {
      kubectl::throw_rejection(
          call,
          Error(Code::kubernetes_conflict, "helm would reject this upgrade: " + live->conflict,
                "to overwrite these fields, set force_conflicts = true"));
    }
    note_change(preview, "warning: helm will reject this upgrade unless force_conflicts = true: " +
                             live->conflict);
  }
  if (!has_new_manifest) {
    co_return;
  }
  ObjectsByName before = recorded_objects(plan.deployed);
  ObjectsByName after = recorded_objects(plan.planned);
  if (live && !uses_server_side_apply(plan.deployed)) {
    note_dropped_fields(before, after, preview);
  }
  if (!live) {
    note_change(preview, "the diff includes a comparison with the last deployed revision");
    add_differences(call, plan, std::move(before), std::move(after), preview);
  } else if (preview.verdict == Preview::Verdict::unchanged) {
    note_change(preview, "the release's manifest changes, but the live objects already match it");
  }
}

/// Adds the changes to the release itself, to its CRDs, and the hooks.
void add_release_changes(const Call& call, const UpgradePlan& plan, const ReleaseChanges& changes,
                         bool is_install, Preview& preview) {
  if (!changes.revision.empty()) {
    note_change(preview, changes.revision);
  }
  for (const std::string& line : joined(changes.unlisted, plan.crds.changes)) {
    note_change(preview, line);
  }
  for (const std::string& line : plan.crds.warnings) {
    add_note(preview, line);
  }
  if (!flag_is(call, "no-hooks", true)) {
    for (const std::string& hook : hooks_of(plan.planned, is_install ? "-install" : "-upgrade")) {
      note_change(preview, "runs the hook " + hook);
    }
  }
}

Json predicted_upgrade(const Call& call, const UpgradePlan& plan, bool reinstalls) {
  const bool is_first = std::ranges::none_of(plan.history, [](const Revision& release) {
    return release.status == "deployed" || release.status == "superseded";
  });
  Json result{
      {"release", call.text("release")},
      {"namespace", call.text("namespace")},
      {"revision", plan.history.empty() || reinstalls ? 1 : plan.history.back().revision + 1},
      {"status", "deployed"},
      {"chart", chart_of(plan.planned)},
      {"app_version", app_version_of(plan.planned)},
      {"installed", is_first}};
  for (const CrdChange& crd : plan.crds.outdated) {
    result["outdated_crds"].push_back(crd.name);
  }
  return result;
}

}  // namespace

Task<Preview> preview_upgrade(Call& call) {
  reject_masked_values(call);
  const UpgradePlan plan = co_await plan_upgrade(call);
  const bool reinstalls = co_await needs_reinstall(call, plan.history);
  co_await reject_unknown_fields(call, plan.planned, plan.crds.outdated, plan.is_install);
  Preview preview = Preview::unchanged(predicted_upgrade(call, plan, reinstalls));
  name_release(call, plan.deployed);
  name_release(call, plan.planned);
  const ReleaseChanges changes = co_await release_changes(call, plan);
  add_release_changes(call, plan, changes, plan.is_install || reinstalls, preview);
  co_await add_object_changes(call, plan, changes.has_manifest, preview);
  if (changes.any()) {
    preview.verdict = Preview::Verdict::change;
  }
  co_return preview;
}

Task<Preview> preview_uninstall(Call& call) {
  const std::vector<Revision> history = co_await history_of(call);
  const Revision newest = history.empty() ? Revision() : history.back();
  if (newest.is_pending()) {
    throw pending_error(call, Code::helm_pending, newest).with_transient();
  }
  const bool is_uninstalled = newest.status == "uninstalled";
  const bool is_gone = history.empty() || (is_uninstalled && call.flag("keep_history"));
  Json result{{"release", call.text("release")},
              {"namespace", call.text("namespace")},
              {"was_there", !is_gone}};
  name_release(call, nullptr);
  if (is_gone) {
    co_return Preview::unchanged(std::move(result));
  }
  Preview preview = Preview::change();
  preview.result = std::move(result);
  if (!is_uninstalled) {
    const Json record = co_await record_of(call, newest);
    name_release(call, record);
    for (const Json& object : objects_of(record)) {
      add_note(preview, (is_kept_by_policy(object) ? "keeps " : "deletes ") + object_name(object));
    }
    for (const std::string& hook : hooks_of(record, "-delete")) {
      add_note(preview, "runs the hook " + hook);
    }
  }
  if (!call.flag("keep_history")) {
    add_note(preview, "deletes the release's history");
  }
  co_return preview;
}

}  // namespace runbook::helm
