#include "engine/step/replay/step_changes.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/path.h"
#include "engine/journal/open_call.h"

namespace runbook {
namespace {

/// Returns whether `other` is in another item of a loop that `path` is an item of.
bool is_in_other_item(const RunState& state, std::string_view path, std::string_view other) {
  for (; !is_under(other, path); path = parent_path(path)) {
    if (is_under(other, parent_path(path))) {
      const StepState* step = state.find_step(path);
      return step != nullptr && step->kind == Kind::item;
    }
  }
  return false;
}

std::vector<const CallState*> finished_calls_before(const RunState& state, const StepState& step,
                                                    Sequence limit) {
  std::vector<const CallState*> calls = state.calls_of(step);
  std::erase_if(calls, [limit](const CallState* call) {
    return call->end != CallState::End::ok || call->begun > limit;
  });
  return calls;
}

}  // namespace

void StepChanges::add(const std::string& step, std::string name) {
  last_effects_[state_.find_step(step)->index] = std::move(name);
}

void StepChanges::add_skipped(const std::string& step, std::string name, Sequence made) {
  skipped_.try_emplace(state_.find_step(step)->index, SkippedChange{std::move(name), made});
}

bool StepChanges::has_skipped(const std::string& step) const {
  return skipped_.contains(state_.find_step(step)->index);
}

std::string StepChanges::other_effect(const StepState& step) const {
  if (const auto found = skipped_.find(step.index); found != skipped_.end()) {
    return found->second.name;
  }
  if (const auto found = last_effects_.find(step.index); found != last_effects_.end()) {
    return found->second;
  }
  const bool can_act = step.kind == Kind::step || step.kind == Kind::item;
  const bool is_unobserved = step.session < state_.sessions || step.marked;
  if (step.state == State::ok && ((can_act && is_unobserved) || step.kind == Kind::manual)) {
    return fmt::format("step \"{}\"", step.path);
  }
  return {};
}

std::optional<Rollback> StepChanges::latest_before(Sequence failure,
                                                   const std::string& failed) const {
  const StepState* first = nullptr;
  const StepState* latest = nullptr;
  Sequence latest_change = 0;
  for (const StepState& step : state_.steps) {
    if (is_ending(step.path) || is_in_other_item(state_, failed, step.path)) {
      continue;
    }
    Sequence change = 0;
    if (const auto calls = finished_calls_before(state_, step, failure); !calls.empty()) {
      change = calls.back()->begun;
    } else if (has_result(step.state) && step.finished <= failure && !other_effect(step).empty()) {
      change = step.finished;
    } else if (skipped_.contains(step.index) && skipped_.at(step.index).made <= failure) {
      change = skipped_.at(step.index).made;
    }
    if (change != 0 && first == nullptr) {
      first = &step;
    }
    if (change > latest_change) {
      latest = &step;
      latest_change = change;
    }
  }
  if (latest == nullptr) {
    return std::nullopt;
  }
  std::vector<std::string> names;
  for (const CallState* call : finished_calls_before(state_, *latest, failure)) {
    names.push_back(call_command(*call));
  }
  const std::string changes = names.empty() ? other_effect(*latest) : listed_calls(names);
  // Unless the failed work has a change of its own, any finished step may have been rolled back.
  std::string restart = outermost_work(state_, latest->path, failed);
  if (const StepState* work = state_.find_step(restart);
      work == nullptr || has_result(work->state)) {
    restart = outermost_work(state_, first->path, failed);
  }
  return Rollback{.step = latest->path,
                  .changes = changes + (first != latest ? " or an earlier step" : ""),
                  .restart = restart};
}

std::vector<std::string> StepChanges::since(Sequence failure,
                                            const std::vector<std::string>& ignored,
                                            bool names_steps) const {
  std::vector<std::string> names;
  for (const StepState& step : state_.steps) {
    const auto contains_step = [&step](const std::string& path) {
      return is_under(step.path, path);
    };
    if (step.started <= failure || std::ranges::any_of(ignored, contains_step)) {
      continue;
    }
    const std::vector<const CallState*> calls = state_.calls_of(step);
    if (names_steps && !(calls.empty() && other_effect(step).empty())) {
      names.push_back(fmt::format("step \"{}\"", step.path));
      continue;
    }
    for (const CallState* call : calls) {
      names.push_back(call_command(*call));
    }
    if (std::string name = other_effect(step); calls.empty() && !name.empty()) {
      names.push_back(std::move(name));
    }
  }
  return names;
}

std::string outermost_work(const RunState& state, std::string_view path,
                           std::string_view excluded) {
  std::string_view outermost = path;
  for (; !is_under(excluded, path); path = parent_path(path)) {
    if (const StepState* step = state.find_step(path)) {
      outermost = step->kind == Kind::item ? parent_path(path) : path;
    }
  }
  return std::string(outermost);
}

}  // namespace runbook
