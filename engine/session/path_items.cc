#include "engine/session/path_items.h"

#include <algorithm>
#include <cctype>
#include <cstddef>

#include "engine/base/path.h"

namespace runbook {
namespace {

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
}

/// Returns the path as it appears in a step name, without trailing slashes.
std::string escaped_path(std::string_view path) {
  return escape_key(path.substr(0, path.find_last_not_of('/') + 1));
}

/// Both arguments are escaped. "/app" matches neither "/app-data" nor the image "team/app".
bool contains_directory(std::string_view name, std::string_view directory) {
  const bool is_top_level = directory.rfind("%2F") == 0;
  for (std::size_t at = name.find(directory); at != std::string_view::npos;
       at = name.find(directory, at + 1)) {
    const std::string_view rest = name.substr(at + directory.size());
    const bool is_longer_name = !rest.empty() && is_name_character(rest.front());
    const bool is_relative = is_top_level && at > 0 && is_name_character(name[at - 1]);
    if (rest.starts_with("%2F") || (!is_longer_name && !is_relative)) {
      return true;
    }
  }
  return false;
}

}  // namespace

const StepState* find_item_in_directory(const RunState& state, std::string_view directory) {
  return find_item_named_by_path(state, "", directory, {std::string(directory)});
}

const StepState* find_item_named_by_path(const RunState& state, std::string_view group,
                                         std::string_view root,
                                         const std::vector<std::string>& paths) {
  for (const std::string& path : paths) {
    const std::string text = escaped_path(path);
    if (text.empty()) {
      continue;
    }
    const bool is_root = text == escaped_path(root);
    const auto item = std::ranges::find_if(state.steps, [&](const StepState& step) {
      if (!is_under(step.path, group)) {
        return false;
      }
      const std::string_view name = std::string_view(step.path).substr(group.size());
      return is_root ? contains_directory(name, text) : name.find(text) != std::string_view::npos;
    });
    if (item != state.steps.end()) {
      return &*item;
    }
  }
  return nullptr;
}

}  // namespace runbook
