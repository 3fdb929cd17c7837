#include "modules/helm/manifest_diff.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "engine/base/session_masking.h"
#include "engine/base/shown_text.h"
#include "modules/helm/hiding.h"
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

/// Masks the strings before they are split into lines or escaped, which would disguise a secret.
Json with_masked_strings(Json value) {
  if (value.is_string()) {
    return mask_session_secrets(value.get_ref<const std::string&>());
  }
  if (value.is_structured()) {
    for (Json& part : value) {
      part = with_masked_strings(std::move(part));
    }
  }
  return value;
}

/// Of a longer text the first line that the other does not have.
std::string shown_text(const Json& value, const Json& other) {
  if (value.is_null()) {
    return "nothing";
  }
  if (!value.is_string() || !other.is_string()) {
    return one_line(value.dump(), kMostOfValue);
  }
  std::string_view text = value.get_ref<const std::string&>();
  const std::string_view with = other.get_ref<const std::string&>();
  const auto differs = std::ranges::mismatch(text, with).in1 - text.begin();
  const std::size_t line =
      text.rfind('\n', static_cast<std::size_t>(std::max<std::ptrdiff_t>(differs - 1, 0)));
  text.remove_prefix(line == std::string_view::npos || differs == 0 ? 0 : line + 1);
  return one_line(Json(text.substr(0, text.find('\n'))).dump(), kMostOfValue);
}

void compare(const std::string& object, const std::string& path, const Value& before,
             const Value& after, std::vector<std::string>& lines) {
  if (before.real == after.real) {
    return;
  }
  const bool is_leaf = !before.real.is_structured() || before.real.type() != after.real.type() ||
                       (before.real.is_array() && has_names(before.real) != has_names(after.real));
  if (is_leaf) {
    const std::string old = shown_text(before.shown, after.shown);
    const std::string now = shown_text(after.shown, before.shown);
    lines.push_back(fmt::format("~ {} {}: {}", object, path,
                                old == now ? old + ", changed" : old + " → " + now));
    return;
  }
  const Values old = parts_of(before), now = parts_of(after);
  Values all = old;
  all.insert(now.begin(), now.end());
  for (const auto& [name, part] : all) {
    const auto was = old.find(name), is = now.find(name);
    const std::string field = before.real.is_array() ? fmt::format("{}[{}]", path, name)
                              : path.empty()         ? name
                                                     : path + "." + name;
    compare(object, field, was == old.end() ? Value() : was->second,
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
    add(all,
        fmt::format("{}/{}{}", kubectl::text_at(object, "/kind"), space.empty() ? "" : space + "/",
                    kubectl::text_at(object, "/metadata/name")),
        {object, with_masked_strings(hidden.in_object(object))});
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

}  // namespace runbook::helm
