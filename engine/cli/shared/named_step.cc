#include "engine/cli/shared/named_step.h"

#include <algorithm>
#include <optional>

#include "engine/base/path.h"
#include "engine/cli/shared/session.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/rewind.h"
#include "engine/journal/shown_step.h"
#include "engine/session/given_answers.h"

namespace runbook {

namespace {

std::vector<const StepState*> find_meant(const RunState& state, const std::string& typed) {
  const std::string text = recorded_step(state, typed);
  if (const StepState* step = state.find_step(text)) {
    return {step};
  }
  std::vector<const StepState*> found;
  for (const StepState& step : state.steps) {
    if (step.path.starts_with(text + "/")) {
      found.push_back(&step);
    }
  }
  if (!found.empty() || text.empty()) {
    return found;
  }
  for (const StepState& step : state.steps) {
    if (step.path.starts_with(text) || shown_step(state, step.path).starts_with(typed)) {
      found.push_back(&step);
    }
  }
  if (found.size() > 1) {
    found.clear();
  }
  return found;
}

}  // namespace

const StepState& get_step(const RunState& state, const std::string& path) {
  const StepState* step = state.find_step(path);
  if (step == nullptr) {
    refuse_step(state, path);
  }
  return *step;
}

std::vector<const StepState*> steps_meant(const RunState& state, const std::string& text) {
  std::vector<const StepState*> found = find_meant(state, text);
  if (found.empty()) {
    refuse_step(state, text);
  }
  return found;
}

bool has_step_meant(const RunState& state, const std::string& text) {
  return !find_meant(state, text).empty();
}

void restore_undo_paths(RunOptions& options, Store& store, const std::string& run) {
  std::optional<RunState> state;
  const auto restored = [&](const std::string& typed) {
    if (!is_under(typed, "undo") && typed.find('/') == std::string::npos) {
      return typed;
    }
    if (!state) {
      state = read_intact_run_state(store, run).value_or(RunState());
    }
    return recorded_step(*state, typed);
  };
  options.from = restored(options.from);
  for (auto* list : {&options.approve, &options.rerun, &options.reuse, &options.repeat,
                     &options.except, &options.as_same, &options.as_new, &options.removed}) {
    std::ranges::transform(*list, list->begin(), restored);
  }
  for (std::string& answer : options.answers) {
    const std::string step = answered_step(answer);
    answer.replace(0, step.size(), restored(step));
  }
  check_conflict_options(options);
}

}  // namespace runbook
