#include "engine/session/location/path_items.h"

#include <algorithm>
#include <cstddef>

#include "engine/base/path.h"
#include "engine/journal/locations/path_prefixes.h"

namespace runbook {
namespace {

/// Returns the path as it appears in a step name, without trailing slashes.
std::string escaped_path(std::string_view path) {
  return escape_key(path.substr(0, path.find_last_not_of('/') + 1));
}

/// An escaped path, and whether it may be part of a longer name. A path below it always matches.
struct KeyPattern {
  std::string text{};
  bool allows_prefix = true;  ///< "/app" matches "team/app"
  bool allows_suffix = true;  ///< "/app" matches "/app-data"

  bool matches(std::string_view name) const {
    for (std::size_t at = name.find(text); at != std::string_view::npos;
         at = name.find(text, at + 1)) {
      const std::string_view rest = name.substr(at + text.size());
      const bool starts = allows_prefix || at == 0 || !is_name_character(name[at - 1]);
      const bool ends = allows_suffix || rest.empty() || !is_name_character(rest.front());
      if (rest.starts_with("%2F") || (starts && ends)) {
        return true;
      }
    }
    return false;
  }
};

/// Returns the first item below `group` that has a slash in its key and matches a nonempty pattern.
const StepState* find_path_item(const RunState& state, std::string_view group,
                                const std::vector<KeyPattern>& patterns) {
  for (const StepState& step : state.steps) {
    const std::string_view path = step.path;
    if (path.find("%2F") != std::string_view::npos && is_under(path, group) &&
        std::ranges::any_of(patterns, [&](const KeyPattern& pattern) {
          return !pattern.text.empty() && pattern.matches(path.substr(group.size()));
        })) {
      return &step;
    }
  }
  return nullptr;
}

}  // namespace

const StepState* find_item_containing(const RunState& state, std::string_view path) {
  return find_path_item(state, "", {KeyPattern{.text = escape_key(path)}});
}

const StepState* find_item_in_directory(const RunState& state, std::string_view directory) {
  const std::string text = escaped_path(directory);
  const bool is_top_level = text.rfind("%2F") == 0;  // "/app" also ends the image name "team/app"
  return find_path_item(
      state, "",
      {KeyPattern{.text = text, .allows_prefix = !is_top_level, .allows_suffix = false}});
}

const StepState* find_item_named_by_path(const RunState& state, std::string_view group,
                                         std::string_view root,
                                         const std::vector<std::string>& paths) {
  const std::string root_text = escaped_path(root);
  std::vector<KeyPattern> patterns;
  for (const std::string& path : paths) {
    const std::string text = escaped_path(path);
    patterns.push_back({.text = text, .allows_suffix = text != root_text});
  }
  return find_path_item(state, group, patterns);
}

}  // namespace runbook
