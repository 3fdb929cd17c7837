#include "modules/kubectl/workload_fields.h"

#include <utility>

#include "engine/base/json_exchange.h"
#include "engine/base/numbers/hash.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {
namespace {

bool is_maintained_annotation(const std::string& name) {
  return name == kLastApplied || name.starts_with("deployment.kubernetes.io/") ||
         name == "deprecated.daemonset.template.generation";
}

void add_annotation_fields(const Json& annotations, const Json::json_pointer& root, Json& fields) {
  for (const auto& [name, value] : annotations.items()) {
    if (!is_maintained_annotation(name)) {
      fields[(root / "metadata" / "annotations" / name).to_string()] = annotation_digest(value);
    }
  }
}

void add_object_fields(const Json& object, const Json::json_pointer& root, Json& fields) {
  const Json spec = at_path(object, "/spec");
  for (const auto& [name, value] : spec.items()) {
    // Two of these are immutable, and a paused workload would not roll back.
    if (name != "template" && name != "selector" && name != "volumeClaimTemplates" &&
        name != "paused") {
      fields[(root / "spec" / name).to_string()] = value;
    }
  }
  const Json labels = at_path(object, "/metadata/labels");
  for (const auto& [name, value] : labels.items()) {
    fields[(root / "metadata" / "labels" / name).to_string()] = value;
  }
  add_annotation_fields(at_path(object, "/metadata/annotations"), root, fields);
}

/// Returns the fields of `after` that differ, and null for those that only `before` has.
Json differing_fields(const Json& before, Json after) {
  for (const auto& [pointer, value] : before.items()) {
    if (after[pointer] == value) {
      after.erase(pointer);
    }
  }
  return after;
}

}  // namespace

Json last_applied_manifest(const Json& workload) {
  const Json annotations = at_path(workload, "/metadata/annotations");
  const Json manifest = try_parse_json(string_field(annotations, kLastApplied)).value_or(Json());
  return manifest.is_object() ? manifest : Json();
}

std::string annotation_digest(const Json& value) {
  return to_hex(sha256(value.dump()));
}

bool is_annotation_field(const std::string& pointer) {
  return pointer.find("/metadata/annotations/") != std::string::npos;
}

Json workload_fields(const Json& workload) {
  Json fields = Json::object();
  add_object_fields(workload, Json::json_pointer(), fields);
  if (const Json applied = last_applied_manifest(workload); !applied.is_null()) {
    fields[kAppliedField] = true;
    add_object_fields(applied, Json::json_pointer(kAppliedField), fields);
  }
  return fields;
}

bool close_fields(tool::RunChange& change, const Json& workload) {
  if (!change.detail.contains("found")) {
    return false;
  }
  const Json found = change.detail.at("found");
  change.detail.erase("found");
  const Json changed = differing_fields(found, workload_fields(workload));
  bool has_own_field = false;
  for (const auto& [pointer, value] : changed.items()) {
    change.detail["fields"][pointer] = {{"before", found.value(pointer, Json())}, {"after", value}};
    has_own_field |= !pointer.starts_with(kAppliedField);
  }
  return has_own_field;
}

void close_interrupted_changes(std::vector<tool::RunChange>& changes, const Json& workload,
                               const tool::ObjectRevision& live) {
  for (tool::RunChange& change : changes) {
    if (change.state == tool::RunChange::State::open && close_fields(change, workload) &&
        change.found.content == live.content) {
      change.close(live);
    }
  }
}

Json reverted_fields(const std::vector<tool::RunChange>& changes, const Json& workload) {
  const Json live = workload_fields(workload);
  Json wanted = live;
  for (auto change = changes.rbegin(); change != changes.rend(); ++change) {
    const bool is_reverted = change->state == tool::RunChange::State::reverting;
    const Json fields = is_reverted ? at_path(change->detail, "/fields") : Json();
    for (const auto& [pointer, values] : fields.items()) {
      if (wanted.value(pointer, Json()) != values.at("after")) {
        continue;
      }
      wanted[pointer] = values.at("before");
      if (values.at("before").is_null()) {
        wanted.erase(pointer);
      }
    }
  }
  return differing_fields(live, std::move(wanted));
}

Json annotation_fields(const Json& annotations, const Json& workload) {
  Json live = Json::object();
  Json wanted = Json::object();
  add_annotation_fields(at_path(workload, "/metadata/annotations"), Json::json_pointer(), live);
  add_annotation_fields(annotations, Json::json_pointer(), wanted);
  return differing_fields(live, std::move(wanted));
}

}  // namespace runbook::kubectl
