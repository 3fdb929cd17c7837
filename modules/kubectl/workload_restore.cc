#include "modules/kubectl/workload_restore.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>

#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"
#include "modules/kubectl/workload_fields.h"

namespace runbook::kubectl {
namespace {

constexpr const char* kInterimManager = "runbook-rollback";

Json member_of(const Json& object, const std::string& key) {
  return object.contains(key) ? object.at(key) : Json();
}

/// Returns a list such as `env` as an object, or null if its items have no distinct names.
Json by_item_name(const Json& list) {
  Json items = Json::object();
  for (const Json& item : list) {
    if (!item.contains("name") || items.contains(string_field(item, "name"))) {
      return nullptr;
    }
    items[string_field(item, "name")] = item;
  }
  return items;
}

/// Returns a part of the last applied manifest after its live value has changed. The live values
/// also have defaults and the fields of others, which the manifest must not gain.
Json rebased(Json applied, const Json& before, const Json& after) {
  if (before == after) {
    return applied;
  }
  if (before.is_object() && after.is_object()) {
    Json keys = before;
    keys.update(after);
    for (const auto& entry : keys.items()) {
      const std::string& key = entry.key();
      applied[key] =
          rebased(member_of(applied, key), member_of(before, key), member_of(after, key));
      if (applied.at(key).is_null()) {
        applied.erase(key);
      }
    }
    return applied.empty() ? Json() : applied;
  }
  if (!before.is_array() || !after.is_array()) {
    return after;
  }
  const Json old_items = by_item_name(before);
  const Json applied_items = by_item_name(applied);
  if (old_items.is_null() || applied_items.is_null() || by_item_name(after).is_null()) {
    return after;
  }
  Json list;
  for (const Json& item : after) {
    const std::string& name = string_field(item, "name");
    Json own = rebased(member_of(applied_items, name), member_of(old_items, name), item);
    if (!own.is_null()) {
      own["name"] = name;
      list.push_back(std::move(own));
    }
  }
  return list;
}

void set_field(Json& object, const Json::json_pointer& pointer, const Json& value) {
  const Json::json_pointer parent = pointer.parent_pointer();
  if (!value.is_null()) {
    object[parent][pointer.back()] = value;
  } else if (object.contains(pointer)) {
    object.at(parent).erase(pointer.back());
  }
}

/// Returns the workload with the `fields`, and with a last applied manifest that has the template.
Json restored_object(Json workload, const Revision& target, const Json& fields) {
  const Json applied = last_applied_manifest(workload);
  const Json::json_pointer root(kAppliedField);
  const Json::json_pointer annotation = Json::json_pointer("/metadata/annotations") / kLastApplied;
  workload[root] = applied;
  for (const auto& [path, value] : fields.items()) {
    const Json::json_pointer pointer(path);
    const bool is_digest = is_annotation_field(path) && !value.is_null();
    if (pointer != root) {
      set_field(workload, pointer,
                is_digest ? member_of(target.annotations, pointer.back()) : value);
    }
  }
  Json manifest = std::move(workload.at(root));
  workload.erase(root.back());
  if (fields.value(kAppliedField, Json(true)).is_null()) {
    set_field(workload, annotation, nullptr);
  } else if (!applied.is_null()) {
    const Json pod = rebased(at_path(manifest, "/spec/template"),
                             released_template(at_path(workload, "/spec/template")),
                             released_template(target.pod_template));
    set_field(manifest, Json::json_pointer("/spec/template"), pod);
    if (manifest != applied) {
      workload[annotation] = manifest.dump() + "\n";
    }
  }
  return workload;
}

/// Makes the server reject the operations if the workload's spec has changed since it was read.
Json for_generation(const Json& workload, Json operations) {
  if (!operations.empty()) {
    operations.insert(operations.begin(),
                      Json{{"op", "test"},
                           {"path", "/metadata/generation"},
                           {"value", number_at(workload, "/metadata/generation")}});
  }
  return operations;
}

/// Returns the index of the server-side apply by this manager or, without one, of the containers.
std::optional<std::size_t> find_applier(const Json& managers, const std::string& name) {
  for (std::size_t index = 0; index < managers.size(); ++index) {
    const Json& entry = managers.at(index);
    const bool is_match =
        name.empty() ? !at_path(entry, "/fieldsV1/f:spec/f:template/f:spec/f:containers").is_null()
                     : string_field(entry, "manager") == name;
    if (is_match && string_field(entry, "operation") == "Apply" && !entry.contains("subresource")) {
      return index;
    }
  }
  return std::nullopt;
}

/// In a field set, an empty node or the key "." stands for the node itself.
void add_field_set(Json& set, const Json& added) {
  if (set.empty() != added.empty()) {
    set["."] = Json::object();
  }
  for (const auto& [key, subset] : added.items()) {
    if (set.contains(key)) {
      add_field_set(set.at(key), subset);
    } else {
      set[key] = subset;
    }
  }
}

}  // namespace

std::vector<std::string> drop_lost_annotations(Json& fields, const Revision& target) {
  std::set<std::string> lost;
  const Json all = fields;
  for (const auto& [path, digest] : all.items()) {
    const std::string name = Json::json_pointer(path).back();
    if (is_annotation_field(path) && !digest.is_null() &&
        digest != annotation_digest(member_of(target.annotations, name))) {
      lost.insert(name);
      fields.erase(path);
    }
  }
  return {lost.begin(), lost.end()};
}

Json restore_operations(const Json& workload, const Revision& target, const Json& fields) {
  Json operations = Json::diff(workload, restored_object(workload, target, fields));
  if (target.print != template_print(at_path(workload, "/spec/template"))) {
    operations.push_back(
        {{"op", "replace"}, {"path", "/spec/template"}, {"value", target.pod_template}});
  }
  return for_generation(workload, std::move(operations));
}

std::string restoring_manager(const Json& workload, const std::string& applier) {
  if (find_applier(at_path(workload, "/metadata/managedFields"), applier)) {
    return kInterimManager;
  }
  if (!applier.empty()) {
    return applier;
  }
  return last_applied_manifest(workload).is_null() ? "kubectl" : "kubectl-client-side-apply";
}

Json handover_operations(const Json& workload, const std::string& applier) {
  Json managers = at_path(workload, "/metadata/managedFields");
  const std::optional<std::size_t> owner = find_applier(managers, applier);
  const auto interim = std::find_if(managers.begin(), managers.end(), [](const Json& entry) {
    return string_field(entry, "manager") == kInterimManager;
  });
  if (!owner || interim == managers.end()) {
    return Json::array();
  }
  add_field_set(managers.at(*owner).at("fieldsV1"), interim->at("fieldsV1"));
  managers.erase(interim);
  const Json replacement{
      {"op", "replace"}, {"path", "/metadata/managedFields"}, {"value", managers}};
  return for_generation(workload, Json::array({replacement}));
}

}  // namespace runbook::kubectl
