#include "engine/journal/records/input_changes.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string_view>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/file_changes.h"

namespace runbook {
namespace {

InputChange edited_steps(const RunState& state, const InputHistory& history) {
  InputChange change{.cause = InputChange::Cause::code};
  for (const auto& entry : records::kEditedCode.all(state)) {
    const StepState* step = state.find_step(entry.scope);
    const auto& [found, body] = entry.value;
    if (step != nullptr && step->state == State::ok && body != step->body &&
        found > history.current_at(*step)) {
      change.steps.push_back(step);
    }
  }
  std::ranges::sort(change.steps, {}, &StepState::index);
  return change;
}

/// Adds one change for each edited variable.
void add_edited_values(const RunState& state, const InputHistory& history,
                       std::vector<InputChange>& changes) {
  std::map<std::pair<bool, std::string>, InputHistory::Steps> users;
  for (const auto& entry : records::kEditedValues.all(state)) {
    const StepState* step = state.find_step(entry.scope);
    if (step != nullptr && (has_result(step->state) || step->handled) &&
        entry.value.found > history.current_at(*step)) {
      for (const std::string& name : entry.value.names) {
        InputHistory::Steps& steps = users[{entry.value.is_allowed, name}];
        if (steps.empty() || steps.back() != step) {  // a gate can have two records
          steps.push_back(step);
        }
      }
    }
  }
  for (auto& [key, steps] : users) {
    std::ranges::sort(steps, {}, &StepState::index);
    changes.push_back({.cause = InputChange::Cause::value,
                       .file = key.second,
                       .steps = std::move(steps),
                       .is_allowed = key.first});
  }
}

void add_old_commits(const RunState& state, const InputHistory& history,
                     std::vector<InputChange>& changes) {
  std::map<std::string, InputHistory::Steps> by_fact;
  for (const auto& [path, key, work] : records::kOldCommitWork.all(state)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && work.is_asked && !work.fact.empty() &&
        work.found > history.current_at(*step)) {
      by_fact[work.fact].push_back(step);
    }
  }
  for (auto& [fact, steps] : by_fact) {
    std::ranges::sort(steps, {}, &StepState::index);
    changes.push_back({.cause = InputChange::Cause::commit, .file = fact, .steps = steps});
  }
}

}  // namespace

const StepState* step_after_insertion(const RunState& state, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    if (const auto next = records::kInsertedBefore.find(state, path)) {
      return state.find_step(*next);
    }
  }
  return nullptr;
}

bool is_inserted_before(const RunState& state, std::string_view path, const StepState& other) {
  const StepState* next = step_after_insertion(state, path);
  return next != nullptr && next->index <= other.index &&
         step_after_insertion(state, other.path) == nullptr;
}

std::string InputChange::text() const {
  const std::string names = listed_steps(steps);
  if (cause == Cause::commit) {
    return fmt::format("{} {}", names, one_line(file));
  }
  if (cause == Cause::code || (cause == Cause::value && file.empty())) {
    return fmt::format("the code of {} has changed", names);
  }
  if (cause == Cause::value && file.ends_with(kWithdrawnSuffix)) {
    return fmt::format("{} finished without {}", names, one_line(file));
  }
  if (cause == Cause::value && names_inserted_steps(file)) {
    return fmt::format("the recipe now has {} before {}, which {} already finished", one_line(file),
                       names, steps.size() == 1 ? "has" : "have");
  }
  const std::string name = one_line(file);
  if (cause == Cause::declared && is_deleted) {
    return fmt::format("{} was deleted after {} used it", name, names);
  }
  if (cause == Cause::declared || cause == Cause::value) {
    return changed_input_text(file, steps);
  }
  const char* const event = is_deleted ? "was deleted after"
                            : is_new   ? "is new since"
                                       : "has changed since";
  if (cause == Cause::setup) {
    return fmt::format("{} {} the recipe read it before {}", name, event, names);
  }
  if (cause == Cause::written) {
    return fmt::format("{} was deleted or reverted after {} wrote it", name, names);
  }
  if (cause == Cause::approved) {
    return fmt::format("{} {} the approval of {}", name, event, names);
  }
  if (cause == Cause::unobserved) {
    return fmt::format("{} {} {} ran, whose reads were not observed because {}", name, event, names,
                       one_line(problem));
  }
  // inotify does not name the reader, which may have been another program.
  return fmt::format("{} {} {} while {} ran", name, event,
                     cause == Cause::read ? "it was read" : "its directory was listed", names);
}

std::vector<InputChange> input_changes(const RunState& state, const InputHistory& history) {
  std::vector<InputChange> changes = file_changes(state, history);
  changes.push_back(edited_steps(state, history));
  add_edited_values(state, history, changes);
  add_old_commits(state, history, changes);
  std::erase_if(changes, [](const InputChange& change) { return change.steps.empty(); });
  return changes;
}

std::string changes_text(const std::vector<InputChange>& changes) {
  constexpr std::size_t kNamedChanges = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(changes.size(), kNamedChanges); ++i) {
    text += (i == 0 ? "" : "; ") + changes[i].text();
  }
  if (changes.size() > kNamedChanges) {
    text += fmt::format("; and {} more", changes.size() - kNamedChanges);
  }
  return text;
}

}  // namespace runbook
