#include "modules/kubectl/field_migration.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/json_exchange.h"
#include "engine/base/text/shown_text.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

// A field set (fieldsV1) is a tree. Its keys are "f:NAME" for a field, "k:{KEYS}" or "v:VALUE" for
// a list item, and "." for the parent itself.
using FieldSets = std::vector<Json>;

Json::json_pointer last_applied_field() {
  return Json::json_pointer("/f:metadata/f:annotations") / (std::string("f:") + kLastApplied);
}

/// kubectl recognizes client-side apply by the annotation, whatever the manager's name.
bool is_client_side_manager(const Json& entry) {
  return string_field(entry, "operation") == "Update" &&
         at_path(entry, "/fieldsV1").contains(last_applied_field());
}

/// The server overwrites the annotation for this manager, which kubectl before 1.26 did not
/// migrate.
bool rewrites_last_applied(const Json& entry) {
  return string_field(entry, "operation") == "Apply" && string_field(entry, "manager") == "kubectl";
}

bool owns_node(const Json& set) {
  return set.empty() || set.contains(".");
}

FieldSets subsets_at(const FieldSets& sets, const std::string& key) {
  FieldSets subsets;
  for (const Json& set : sets) {
    if (set.contains(key)) {
      subsets.push_back(set.at(key));
    }
  }
  return subsets;
}

/// Returns null if there is none. A manifest may omit a key that has a default, such as `protocol`.
Json list_item_with(const Json& list, const Json& keys) {
  Json partial;
  for (const Json& item : list) {
    if (!item.is_object() || !keys.is_object()) {
      continue;
    }
    Json completed = item;
    completed.update(keys);
    if (completed == item) {
      return item;
    }
    Json defaulted = keys;
    defaulted.update(item);
    if (completed == defaulted) {
      partial = item;
    }
  }
  return partial;
}

std::string list_item_name(const Json& keys) {
  std::vector<std::string> parts;
  for (const auto& [name, value] : keys.items()) {
    parts.push_back((keys.is_object() ? name + "=" : "") + value_text(value));
  }
  return fmt::format("[{}]", fmt::join(parts, ","));
}

/// Adds the fields that only `migrated` owns. It also owns the server's defaults, which come back,
/// so a field counts only if the last `applied` manifest has it.
void add_removed_fields(const std::string& path, const Json& applied, const Json& migrated,
                        const FieldSets& others, std::vector<std::string>& removed) {
  for (const auto& [key, subset] : migrated.items()) {
    const FieldSets owners = subsets_at(others, key);
    std::string inner = path;
    Json value;
    bool is_kept = false;
    if (key.starts_with("f:") && applied.contains(key.substr(2))) {
      inner += (path.empty() ? "" : ".") + key.substr(2);
      value = applied.at(key.substr(2));
      is_kept = !owners.empty();
    } else if (key.starts_with("k:") || key.starts_with("v:")) {
      const Json keys = try_parse_json(key.substr(2)).value_or(Json());
      inner += list_item_name(keys);
      value = list_item_with(applied, keys);
      is_kept = std::ranges::any_of(owners, owns_node);  // owning one of its fields is not enough
    } else {
      continue;
    }
    if (!is_kept && owns_node(subset)) {
      removed.push_back(inner);
    } else {
      add_removed_fields(inner, value, subset, owners, removed);
    }
  }
}

/// The server stores a Secret's stringData as data.
void count_string_data_as_data(Json& applied, FieldSets& others) {
  const Json strings = at_path(applied, "/stringData");
  if (strings.is_object()) {
    applied["data"].merge_patch(strings);
  }
  for (const Json& keys : subsets_at(others, "f:stringData")) {
    others.emplace_back()["f:data"] = keys;
  }
}

}  // namespace

std::vector<std::string> FieldMigration::notes(const std::string& object_name) const {
  std::vector<std::string> lines;
  if (!removed.empty()) {
    lines.push_back(object_name +
                    ": the first server-side apply removes these fields, or resets them to their "
                    "defaults:");
  }
  for (const std::string& field : removed) {
    lines.push_back("- " + field);
  }
  if (is_incomplete) {
    lines.push_back(fmt::format(
        "warning: the preview of {} is incomplete: server-side apply removes every field that "
        "client-side apply has set and the manifest omits",
        object_name));
  }
  return lines;
}

bool awaits_field_migration(const Json& live) {
  const Json managers = at_path(live, "/metadata/managedFields");
  return std::any_of(managers.begin(), managers.end(), is_client_side_manager);
}

FieldMigration field_migration(const Json& live, const Json& dry_run) {
  if (!awaits_field_migration(live)) {
    return {};
  }
  const Json annotations = at_path(live, "/metadata/annotations");
  Json applied = try_parse_json(string_field(annotations, kLastApplied)).value_or(Json());
  if (!applied.contains("kind")) {
    return {.is_incomplete = true};
  }
  FieldSets migrated;
  FieldSets others;
  others.emplace_back()[last_applied_field()] = Json::object();
  const Json managers = at_path(live, "/metadata/managedFields");
  FieldMigration migration{
      .is_incomplete = std::any_of(managers.begin(), managers.end(), rewrites_last_applied)};
  for (const Json& entry : at_path(dry_run, "/metadata/managedFields")) {
    if (!is_client_side_manager(entry)) {
      others.push_back(at_path(entry, "/fieldsV1"));
    } else if (string_field(entry, "apiVersion") == string_field(dry_run, "apiVersion")) {
      migrated.push_back(entry.at("fieldsV1"));  // kubectl abandons the fields of other versions
    }
  }
  if (text_at(live, "/kind") == "Secret") {
    count_string_data_as_data(applied, others);
  }
  for (const Json& set : migrated) {
    add_removed_fields("", applied, set, others, migration.removed);
  }
  return migration;
}

}  // namespace runbook::kubectl
