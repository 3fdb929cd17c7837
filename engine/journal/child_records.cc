#include "engine/journal/child_records.h"

#include <set>

#include "engine/base/path.h"

namespace runbook {
namespace {

std::string_view innermost_child(const RunState& state, std::string_view path) {
  while (!path.empty() && find_child_record(state, path, kChildCall) == nullptr) {
    path = parent_path(path);
  }
  return path;
}

std::string_view without_first_segment(std::string_view path) {
  const std::size_t slash = path.find('/');
  return slash == std::string_view::npos ? std::string_view() : path.substr(slash + 1);
}

}  // namespace

const Json* find_child_record(const RunState& state, std::string_view path,
                              std::string_view function, std::string_view key) {
  const auto found = state.values.find(value_key(path, function, key));
  return found == state.values.end() ? nullptr : &found->second;
}

std::vector<std::string> children_with(const RunState& state, std::string_view function) {
  std::set<std::string> paths;
  for (const auto& [key, value] : state.values) {
    const std::string_view scope = scope_of_key(key);
    if (!scope.empty() && key.starts_with(value_key(scope, function, ""))) {
      paths.emplace(scope);
    }
  }
  return {paths.begin(), paths.end()};
}

std::string child_of_step(const RunState& state, std::string_view step) {
  const std::string_view child = innermost_child(state, step);
  if (!child.empty() || !is_ending(step)) {
    return std::string(child);
  }
  if (is_under(step, "on_fail")) {  // on_fail/SESSION/PATH, but finally/PATH and undo/PATH
    step = without_first_segment(step);
  }
  return std::string(innermost_child(state, without_first_segment(step)));
}

}  // namespace runbook
