#include "engine/journal/child_records.h"

#include <set>

#include "engine/base/path.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

std::string_view innermost_child(const RunState& state, std::string_view path) {
  while (!path.empty() && !records::kChildCall.exists(state, path)) {
    path = parent_path(path);
  }
  return path;
}

std::string_view without_first_segment(std::string_view path) {
  const std::size_t slash = path.find('/');
  return slash == std::string_view::npos ? std::string_view() : path.substr(slash + 1);
}

}  // namespace

std::vector<std::string> children_with_finally(const RunState& state) {
  std::set<std::string> paths;
  for (const auto& entry : records::kChildFinally.all(state)) {
    if (!entry.scope.empty()) {
      paths.insert(entry.scope);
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
