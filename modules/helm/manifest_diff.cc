#include "modules/helm/manifest_diff.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "engine/base/secrets/credential_fields.h"
#include "engine/base/secrets/credential_masker.h"
#include "engine/base/text/shown_text.h"
#include "engine/step/masked_diff.h"
#include "modules/helm/hiding.h"
#include "modules/kubectl/object_difference.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

constexpr std::size_t kMostOfValue = 120;

/// A value as it is, which is compared, and as it may be shown.
struct Value {
  Json real, shown;
};

using Values = std::map<std::string, Value>;

bool has_names(const Json& list) {
  return std::ranges::all_of(
      list, [](const Json& one) { return !kubectl::text_at(one, "/name").empty(); });
}

/// Adds what may have the name of another one: that is "name 2" then.
void add(Values& values, const std::string& name, Value value) {
  std::string own = name;
  for (int count = 2; values.contains(own); ++count) {
    own = fmt::format("{} {}", name, count);
  }
  values.emplace(std::move(own), std::move(value));
}

/// Fields by their names, elements by theirs or by their places.
Values parts_of(const Value& value) {
  Values parts;
  const bool by_name = value.real.is_array() && has_names(value.real);
  for (const auto& [key, part] : value.real.items()) {
    const std::string name = by_name ? kubectl::text_at(part, "/name") : key;
    const Json& shown =
        value.real.is_array() ? value.shown.at(std::stoul(key)) : value.shown.at(key);
    add(parts, name, {part, shown});
  }
  return parts;
}

/// Hides the strings that their key, their variable's name or a preceding flag marks as
/// credentials, because the diff compares each string separately.
void hide_named_credentials(Json& value) {
  const FieldTest is_hidden = [](const DataField& field) {
    const std::string text = field.value.is_string() ? field.value.get<std::string>() : "";
    if (text.empty()) {
      return false;
    }
    return field.parent.is_array() ? !field.name.empty() : is_credential_field(field.name, text);
  };
  walk_fields(value, is_hidden, [](const std::string& /*name*/, Json& text) { text = kRedacted; });
}

std::string shown_text(const Json& value) {
  return value.is_null() ? "nothing" : one_line(value.dump(), kMostOfValue);
}

std::string change_text(const Json& before, const Json& after) {
  const std::string old = shown_text(before);
  const std::string now = shown_text(after);
  return old == now ? old + ", changed" : old + " → " + now;
}

/// Pairs the removed and added lines of a unified diff.
std::vector<std::string> line_changes(const std::vector<std::string>& diff) {
  std::vector<std::string> changes;
  for (std::size_t at = 2; at < diff.size(); ++at) {
    Json removed = Json::array();
    Json added = Json::array();
    for (; at < diff.size() && (diff[at].starts_with('-') || diff[at].starts_with('+')); ++at) {
      (diff[at].starts_with('-') ? removed : added).push_back(diff[at].substr(1));
    }
    for (std::size_t i = 0; i < std::max(removed.size(), added.size()); ++i) {
      changes.push_back(change_text(removed[i], added[i]));  // null beyond the end
    }
  }
  return changes;
}

/// Returns the changes to a value that is not compared by its parts.
std::vector<std::string> leaf_changes(const Value& before, const Value& after) {
  if (before.shown.is_string() && after.shown.is_string() && before.shown != after.shown) {
    const Difference difference{
        .name = {},
        .before = before.shown.get<std::string>() + '\n',
        .after = after.shown.get<std::string>() + '\n',
        .replaces_secret = kubectl::without_run_secrets(after.real) != after.real};
    const std::vector<std::string> diff = masked_diff(difference, Redactor(), kRedacted);
    if (diff.size() == 1) {  // the content cannot be shown
      return {change_text(kRedacted, kRedacted)};
    }
    return line_changes(diff);
  }
  const auto mask = [](std::string_view text) {
    return has_private_key(text) ? std::string(kRedacted) : mask_credentials(text, kRedacted);
  };
  return {change_text(change_strings(before.shown, mask), change_strings(after.shown, mask))};
}

bool is_leaf(const Json& before, const Json& after) {
  return !before.is_structured() || before.type() != after.type() ||
         (before.is_array() && has_names(before) != has_names(after));
}

std::string part_path(const Json& parent, const std::string& path, const std::string& name) {
  if (parent.is_array()) {
    return fmt::format("{}[{}]", path, name);
  }
  return path.empty() ? name : path + "." + name;
}

void add_dropped(const std::string& path, const Value& before, const Value& after,
                 std::vector<std::string>& paths) {
  if (after.real.empty() && !before.real.empty()) {
    paths.push_back(path);
  } else if (!is_leaf(before.real, after.real)) {
    Values now = parts_of(after);
    for (const auto& [name, part] : parts_of(before)) {
      add_dropped(part_path(before.real, path, name), part, now[name], paths);
    }
  }
}

void compare(const std::string& object, const std::string& path, const Value& before,
             const Value& after, std::vector<std::string>& lines) {
  if (before.real == after.real) {
    return;
  }
  if (is_leaf(before.real, after.real)) {
    for (const std::string& change : leaf_changes(before, after)) {
      lines.push_back(fmt::format("~ {} {}: {}", object, path, change));
    }
    return;
  }
  const Values old = parts_of(before), now = parts_of(after);
  Values all = old;
  all.insert(now.begin(), now.end());
  for (const auto& [name, part] : all) {
    const auto was = old.find(name), is = now.find(name);
    compare(object, part_path(before.real, path, name), was == old.end() ? Value() : was->second,
            is == now.end() ? Value() : is->second, lines);
  }
}

/// Indexes the objects by kind and name, and by namespace unless it is that of the release.
Values objects_by_name(const std::vector<Json>& objects, const std::string& release_namespace) {
  const HiddenSecrets hidden(objects);
  Values all;
  for (Json object : objects) {
    std::string space = kubectl::text_at(object, "/metadata/namespace");
    if (space == release_namespace) {
      space.clear();
    }
    if (space.empty() && kubectl::at_path(object, "/metadata").is_object()) {
      object.at("metadata").erase("namespace");
    }
    Json shown = kubectl::without_run_secrets(hidden.in_object(object));
    hide_named_credentials(shown);
    add(all,
        fmt::format("{}/{}{}", kubectl::text_at(object, "/kind"), space.empty() ? "" : space + "/",
                    kubectl::text_at(object, "/metadata/name")),
        {object, std::move(shown)});
  }
  return all;
}

}  // namespace

std::vector<std::string> manifest_changes(const std::vector<Json>& before,
                                          const std::vector<Json>& after,
                                          const std::string& release_namespace) {
  const Values old = objects_by_name(before, release_namespace);
  const Values now = objects_by_name(after, release_namespace);
  std::vector<std::string> lines;
  for (const auto& [name, object] : now) {
    const auto was = old.find(name);
    if (was == old.end()) {
      lines.push_back("+ " + name);
    } else {
      compare(name, "", was->second, object, lines);
    }
  }
  for (const auto& [name, object] : old) {
    if (!now.contains(name)) {
      lines.push_back("- " + name);
    }
  }
  return lines;
}

std::vector<std::string> dropped_fields(const Json& before, const Json& after) {
  std::vector<std::string> paths;
  add_dropped("", {before, before}, {after, after}, paths);
  return paths;
}

}  // namespace runbook::helm
