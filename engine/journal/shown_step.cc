#include "engine/journal/shown_step.h"

#include <algorithm>
#include <vector>

#include "engine/base/path.h"

namespace runbook {

std::string shown_step(const RunState& state, std::string_view path) {
  std::string_view shorter = path;
  while (shorter.starts_with("undo/undo/")) {
    shorter.remove_prefix(shorter.find('/') + 1);
    if (state.find_step(shorter) != nullptr) {
      return std::string(path);
    }
  }
  return std::string(shorter);
}

std::string recorded_step(const RunState& state, const std::string& typed) {
  if (!is_under(typed, "undo")) {
    return typed;
  }
  std::vector<std::string> candidates{typed};
  while (candidates.size() < path_segments(typed).size()) {
    candidates.push_back(join_path("undo", candidates.back()));
  }
  const auto is_step = [&state](const std::string& path) {
    return state.find_step(path) != nullptr;
  };
  const auto is_group = [&state](const std::string& path) {
    return std::ranges::any_of(
        state.steps, [&path](const StepState& step) { return is_under(step.path, path); });
  };
  auto found = std::ranges::find_if(candidates, is_step);
  if (found == candidates.end()) {
    found = std::ranges::find_if(candidates, is_group);
  }
  return found == candidates.end() ? typed : *found;
}

}  // namespace runbook
