#include "engine/journal/shown_step.h"

#include <algorithm>
#include <vector>

#include "engine/base/path.h"

namespace runbook {

namespace {

/// Returns `typed` unless it is how exactly one step is shown, and no path as it is.
std::string step_shown_as(const RunState& state, const std::string& typed) {
  std::vector<std::string> paths;
  for (const StepState& step : state.steps) {
    if (is_under(step.path, typed)) {
      return typed;
    }
    if (step.path.find('%') != std::string::npos && shown_step(state, step.path) == typed) {
      paths.push_back(step.path);
    }
  }
  return paths.size() == 1 ? paths.front() : typed;
}

}  // namespace

std::string typed_step(const RunState& state, std::string_view path) {
  std::string_view shorter = path;
  while (shorter.starts_with("undo/undo/")) {
    shorter.remove_prefix(shorter.find('/') + 1);
    if (state.find_step(shorter) != nullptr) {
      return std::string(path);
    }
  }
  return std::string(shorter);
}

std::string shown_step(const RunState& state, std::string_view path) {
  std::string typed = typed_step(state, path);
  if (typed.find('%') == std::string::npos) {
    return typed;
  }
  std::string shown;
  std::string prefix;
  for (const std::string_view segment : path_segments(typed)) {
    prefix = join_path(prefix, segment);
    const StepState* step = state.find_step(prefix);
    shown += shown.empty() ? "" : "/";
    shown +=
        step != nullptr && step->kind == Kind::item ? unescape_key(segment) : std::string(segment);
  }
  return shown;
}

std::string recorded_step(const RunState& state, const std::string& typed) {
  if (!is_under(typed, "undo")) {
    return step_shown_as(state, typed);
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
