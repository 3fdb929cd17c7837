#include "engine/journal/left_files.h"

#include <algorithm>

#include "engine/base/path.h"
#include "engine/journal/failures.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/tolerated_items.h"

namespace runbook {
namespace {

/// Returns whether a resume runs the body of a step again to reach, or to finish, its work.
bool body_runs_again(const RunState& state, std::string_view path,
                     const std::vector<std::string>& rerun) {
  if (std::ranges::any_of(rerun, [&](const std::string& step) { return is_under(step, path); })) {
    return true;
  }
  if (is_closed(state, path)) {
    return false;
  }
  for (; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr &&
        (has_result(step->state) || step->handled || step->marked || is_tolerated(state, *step))) {
      return false;
    }
  }
  return true;
}

}  // namespace

std::vector<std::string> recorded_files(const RunState& state) {
  std::vector<std::string> files;
  for (const auto& entry : records::kFileState.all(state)) {
    files.push_back(entry.first);
  }
  return files;
}

bool are_files_unverified(const RunState& state) {
  return records::kFilesUnverified.find(state).value_or(false);
}

std::map<std::string, LeftFile> left_files(const RunState& state,
                                           const std::vector<std::string>& rerun) {
  std::map<std::string, LeftFile> files;
  for (const auto& writer : records::kFileWriter.all(state)) {
    const std::string& step = writer.scope;
    if (is_under(step, "on_fail")) {  // it belongs to its session
      continue;
    }
    const std::string& file = writer.key;
    const bool is_forgotten =
        std::ranges::any_of(rerun, [&](const std::string& top) { return is_under(step, top); });
    if (writer.value.creates) {
      files[file].is_created = true;
    }
    if (step.empty()) {
      files[file].is_probed = true;
    } else if (!is_forgotten && (writer.value.is_once || !body_runs_again(state, step, rerun))) {
      files[file].steps.emplace_back(step);
    }
  }
  for (auto& [name, file] : files) {
    std::ranges::sort(file.steps, {}, [&state](const std::string& path) {
      const StepState* step = state.find_step(path);
      return step == nullptr ? Sequence{0} : step->started;
    });
  }
  return files;
}

}  // namespace runbook
