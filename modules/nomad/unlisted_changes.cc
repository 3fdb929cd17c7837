#include "modules/nomad/unlisted_changes.h"

#include <fmt/core.h>
#include <strings.h>

#include <algorithm>
#include <map>
#include <string>

#include "modules/nomad/fields.h"

namespace runbook::nomad {

namespace {

// The *_settings functions apply the defaults of Nomad's api package, so that they return the same
// for a submitted job as for its stored form.

constexpr std::int64_t kNanosPerSecond = 1'000'000'000;

/// Like field(), but ignores case, as Nomad does when it reads JSON.
const Json& setting(const Json& object, const std::string& name) {
  if (object.is_object() && !object.contains(name)) {
    for (const auto& [key, value] : object.items()) {
      if (strcasecmp(key.c_str(), name.c_str()) == 0) {
        return value;
      }
    }
  }
  return field(object, name.c_str());
}

const Json& element_named(const Json& list, const Json& name) {
  static const Json absent;
  const auto found = std::find_if(list.begin(), list.end(),
                                  [&](const Json& one) { return setting(one, "Name") == name; });
  return found == list.end() ? absent : *found;
}

/// Returns the members of `defaults`, with the values that `block` sets.
Json with_defaults(const Json& block, Json defaults) {
  for (const auto& [name, value] : defaults.items()) {
    const Json& given = setting(block, name);
    if (!given.is_null() && !(given.is_string() && given.get_ref<const std::string&>().empty())) {
      value = given;
    }
  }
  return defaults;
}

Json each_with_defaults(const Json& blocks, const Json& defaults) {
  Json list = Json::array();
  for (const Json& block : blocks) {
    list.push_back(with_defaults(block, defaults));
  }
  return list;
}

Json spread_settings(const Json& owner) {
  Json spreads = each_with_defaults(setting(owner, "Spreads"),
                                    {{"Attribute", ""}, {"Weight", 50}, {"SpreadTarget", nullptr}});
  for (Json& spread : spreads) {
    spread["SpreadTarget"] =
        each_with_defaults(spread["SpreadTarget"], {{"Value", ""}, {"Percent", 0}});
  }
  return spreads;
}

Json service_settings(const Json& owner) {
  Json services = Json::array();
  for (const Json& service : setting(owner, "Services")) {
    const Json& sidecar = setting(setting(service, "Connect"), "SidecarService");
    const Json& upstreams = setting(setting(sidecar, "Proxy"), "Upstreams");
    services.push_back(
        {{"Checks", each_with_defaults(setting(service, "Checks"), {{"Args", nullptr}})},
         {"SidecarTags", setting(sidecar, "Tags")},
         {"Upstreams", each_with_defaults(upstreams, {{"Config", nullptr}})}});
  }
  return services;
}

bool has_type(const Json& job, const std::string& type) {
  return with_defaults(job, {{"Type", "service"}}).at("Type") == type;
}

Json update_settings(const Json& job) {
  return with_defaults(setting(job, "Update"),
                       {{"Stagger", 30 * kNanosPerSecond}, {"MaxParallel", 1}});
}

Json job_settings(const Json& job) {
  Json update = update_settings(job);
  const bool has_update = setting(job, "Update").is_object() || has_type(job, "service");
  if (!has_update || update.at("MaxParallel") == 0) {
    update = nullptr;
  }
  return {{"Spread", spread_settings(job)}, {"Update", update}};
}

Json group_settings(const Json& job, const Json& group) {
  Json settings = {{"Spread", spread_settings(group)}, {"Service", service_settings(group)}};
  if (has_type(job, "service")) {
    const Json migrate =
        with_defaults(setting(job, "Migrate"), {{"MaxParallel", 1},
                                                {"HealthCheck", "checks"},
                                                {"MinHealthyTime", 10 * kNanosPerSecond},
                                                {"HealthyDeadline", 300 * kNanosPerSecond}});
    settings["Migrate"] = with_defaults(setting(group, "Migrate"), migrate);
  }
  return settings;
}

Json restart_settings(const Json& job, const Json& group) {
  const bool is_batch = !has_type(job, "service") && !has_type(job, "system");
  return with_defaults(setting(group, "RestartPolicy"),
                       {{"Attempts", is_batch ? 3 : 2},
                        {"Interval", (is_batch ? 86'400 : 1'800) * kNanosPerSecond},
                        {"Delay", 15 * kNanosPerSecond},
                        {"Mode", "fail"},
                        {"RenderTemplates", false}});
}

Json csi_settings(const Json& task) {
  const Json& block = setting(task, "CSIPluginConfig");
  if (block.is_null()) {
    return nullptr;
  }
  Json plugin = with_defaults(block, {{"ID", ""},
                                      {"Type", ""},
                                      {"MountDir", "/csi"},
                                      {"StagePublishBaseDir", "/local/csi"},
                                      {"HealthTimeout", 0}});
  if (plugin.at("HealthTimeout") == 0) {
    plugin["HealthTimeout"] = 30 * kNanosPerSecond;
  }
  return plugin;
}

Json task_settings(const Json& task, const Json& group_restart) {
  Json lifecycle =
      with_defaults(setting(task, "Lifecycle"), {{"Hook", nullptr}, {"Sidecar", false}});
  if (lifecycle.at("Hook").is_null()) {
    lifecycle = nullptr;
  }
  const Json scaling = {
      {"Type", "horizontal"}, {"Min", 0}, {"Max", nullptr}, {"Enabled", true}, {"Policy", nullptr}};
  const Json mount = {
      {"Volume", ""}, {"Destination", ""}, {"ReadOnly", false}, {"PropagationMode", "private"}};
  return {{"RestartPolicy", with_defaults(setting(task, "RestartPolicy"), group_restart)},
          {"Lifecycle", lifecycle},
          {"Scaling", each_with_defaults(setting(task, "ScalingPolicies"), scaling)},
          {"CSIPluginConfig", csi_settings(task)},
          {"VolumeMount", each_with_defaults(setting(task, "VolumeMounts"), mount)},
          {"Service", service_settings(task)}};
}

using FlatSettings = std::map<std::string, std::pair<Json, Json>>;  ///< name → old and new value

/// Names nested values as Nomad does: "Policy[cooldown]".
void flatten_settings(const Json& value, const std::string& name, bool is_new, FlatSettings& flat) {
  if (!value.is_structured()) {
    (is_new ? flat[name].second : flat[name].first) = value;
    return;
  }
  for (const auto& [key, child] : value.items()) {
    flatten_settings(child, name.empty() ? key : fmt::format("{}[{}]", name, key), is_new, flat);
  }
}

std::string setting_text(const Json& value) {
  if (value.is_null()) {
    return {};
  }
  return value.is_string() ? value.get<std::string>() : value.dump();
}

Json object_diff(const std::string& name, const Json& old, const Json& now) {
  FlatSettings flat;
  flatten_settings(old, "", false, flat);
  flatten_settings(now, "", true, flat);
  Json fields = Json::array();
  for (const auto& [key, values] : flat) {
    const std::string before = setting_text(values.first);
    const std::string after = setting_text(values.second);
    if (values.first != values.second && before != after) {
      fields.push_back({{"Name", key}, {"Type", "Edited"}, {"Old", before}, {"New", after}});
    }
  }
  return {{"Name", name}, {"Fields", fields}};
}

Json element_at(const Json& list, std::size_t index) {
  return index < list.size() ? list.at(index) : Json();
}

/// `listed` is Nomad's diff of the same job, group or task.
Json settings_diff(const Json& old, const Json& now, const Json& listed) {
  Json objects = Json::array();
  for (const auto& [name, value] : now.items()) {
    const bool is_listed_by_newer_nomad = name == "Migrate" || name == "VolumeMount";
    if (is_listed_by_newer_nomad && !element_named(field(listed, "Objects"), name).is_null()) {
      continue;
    }
    const Json& before = field(old, name.c_str());
    if (!value.is_array()) {
      objects.push_back(object_diff(name, before, value));
      continue;
    }
    for (std::size_t i = 0; i < std::max(before.size(), value.size()); ++i) {
      objects.push_back(
          object_diff(fmt::format("{}[{}]", name, i), element_at(before, i), element_at(value, i)));
    }
  }
  return {{"Name", field(listed, "Name")}, {"Objects", objects}};
}

/// Nomad marks a group or task as edited if it differs in any field, listed or not.
bool is_marked_edited(const Json& listed) {
  return string_field(listed, "Type") == "Edited";
}

Json task_diffs(const Json& submitted, const Json& stored, const Json& listed_group) {
  const Json& name = field(listed_group, "Name");
  const Json& old_group = element_named(field(stored, "TaskGroups"), name);
  const Json& new_group = element_named(setting(submitted, "TaskGroups"), name);
  const Json old_restart = restart_settings(stored, old_group);
  const Json new_restart = restart_settings(submitted, new_group);
  Json diffs = Json::array();
  for (const Json& listed : field(listed_group, "Tasks")) {
    const Json& task = element_named(setting(new_group, "Tasks"), field(listed, "Name"));
    if (!is_marked_edited(listed) || task.is_null()) {  // null: Nomad adds it, as a Connect sidecar
      continue;
    }
    const Json old =
        task_settings(element_named(field(old_group, "Tasks"), field(listed, "Name")), old_restart);
    Json now = task_settings(task, new_restart);
    if (old.at("RestartPolicy") == old_restart && now.at("RestartPolicy") == new_restart) {
      now.erase("RestartPolicy");  // inherited, and listed for the group
    }
    diffs.push_back(settings_diff(old, now, listed));
  }
  return diffs;
}

Json group_diff(const Json& submitted, const Json& stored, const Json& listed) {
  const Json& old_group = element_named(field(stored, "TaskGroups"), field(listed, "Name"));
  const Json& new_group = element_named(setting(submitted, "TaskGroups"), field(listed, "Name"));
  Json old = group_settings(stored, old_group);
  Json now = group_settings(submitted, new_group);
  if (const Json& stagger = field(field(old_group, "Update"), "Stagger"); !stagger.is_null()) {
    old["Update"] = {{"Stagger", stagger}};
    now["Update"] = with_defaults(setting(new_group, "Update"),
                                  {{"Stagger", update_settings(submitted).at("Stagger")}});
  }
  Json diff = settings_diff(old, now, listed);
  diff["Tasks"] = task_diffs(submitted, stored, listed);
  return diff;
}

}  // namespace

Json unlisted_changes(const Json& submitted, const Json& stored, const Json& listed) {
  const Json old = job_settings(stored);
  Json now = job_settings(submitted);
  // Whether a system job gets the default update block depends on the version of Nomad.
  if (has_type(submitted, "system") && setting(submitted, "Update").is_null() &&
      old.at("Update") == update_settings(submitted)) {
    now.erase("Update");
  }
  Json diff = settings_diff(old, now, listed);
  for (const Json& group : field(listed, "TaskGroups")) {
    if (is_marked_edited(group)) {
      diff["TaskGroups"].push_back(group_diff(submitted, stored, group));
    }
  }
  return diff;
}

}  // namespace runbook::nomad
