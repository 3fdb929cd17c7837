#include "engine/journal/waits/suspended_waits.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/next_action.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

/// Returns the path of the outermost loop around the step; empty if there is none.
std::string_view outermost_loop_of(const RunState& state, std::string_view path) {
  std::string_view loop;
  for (; !path.empty(); path = parent_path(path)) {
    if (const StepState* step = state.find_step(path);
        step != nullptr && step->kind == Kind::item) {
      loop = parent_path(path);
    }
  }
  return loop;
}

}  // namespace

std::optional<records::Suspension> suspension_of(const RunState& state, const StepState& step) {
  if (step.kind != Kind::wait) {
    return std::nullopt;
  }
  const auto record = records::kSuspension.find(state, step.path);
  return record && record->since != 0 ? record : std::nullopt;
}

bool contains_question_or_wait(const RunState& state, const std::string& path) {
  const auto question = state.questions.lower_bound(path + "/");
  return (question != state.questions.end() && is_under(question->first, path)) ||
         std::ranges::any_of(state.steps.under(path), [&](const StepState* inner) {
           return inner->state == State::waiting && suspension_of(state, *inner);
         });
}

std::vector<SuspendedWait> suspended_waits(const RunState& state) {
  std::vector<SuspendedWait> waits;
  std::uint32_t latest_session = 0;
  for (const StepState& step : state.steps) {
    if (step.session > latest_session && !is_under(step.path, "on_fail")) {
      latest_session = step.session;
    }
    const bool is_open = step.state == State::waiting || step.state == State::running ||
                         step.state == State::interrupted;
    if (auto record = is_open ? suspension_of(state, step) : std::nullopt) {
      waits.push_back({.step = &step, .record = std::move(*record)});
    }
  }
  if (waits.empty() || state.finished) {
    return {};
  }
  // If a whole session has run other steps but not this wait, the recipe no longer reaches it.
  const bool was_whole = state.phase == RunPhase::waiting || state.phase == RunPhase::failed;
  const bool runs_only_endings = state.cancel || undo_has_begun(state);
  std::erase_if(waits, [&](const SuspendedWait& wait) {
    return (was_whole && wait.step->session < latest_session) ||
           (runs_only_endings && !is_ending(wait.step->path));
  });
  return waits;
}

std::string waits_summary(const std::vector<SuspendedWait>& waits) {
  constexpr std::size_t kNamedWaits = 3;
  std::string text;
  for (std::size_t index = 0; index < std::min(waits.size(), kNamedWaits); ++index) {
    const StepState& step = *waits[index].step;
    const std::string_view why = step.waiting_for.text();
    text += fmt::format("{}{}{}{}", index == 0 ? "" : "; ", step.path, why.empty() ? "" : ": ",
                        one_line(why.substr(0, why.find(kFailedCheck))));
  }
  return waits.size() <= kNamedWaits
             ? text
             : fmt::format("{}; and {} more", text, waits.size() - kNamedWaits);
}

std::set<std::string> held_failures(const RunState& state) {
  std::set<std::string_view> loops;
  for (const SuspendedWait& wait : suspended_waits(state)) {
    loops.insert(outermost_loop_of(state, wait.step->path));
  }
  std::set<std::string> held;
  if (loops.empty()) {
    return held;
  }
  for (const StepState& step : state.steps) {
    if (step.kind == Kind::item && step.state == State::failed && !has_recorded_end(state, step) &&
        loops.contains(outermost_loop_of(state, step.path))) {
      held.insert(step.path);
    }
  }
  return held;
}

bool is_in_held_failure(const std::set<std::string>& held, std::string_view path) {
  for (; !held.empty() && !path.empty(); path = parent_path(path)) {
    if (held.contains(std::string(path))) {
      return true;
    }
  }
  return false;
}

std::vector<std::string> stalled_step_lines(const RunState& state) {
  std::vector<std::string> lines;
  if (const std::set<std::string> held = held_failures(state); !held.empty()) {
    lines.push_back(
        fmt::format("{}{} failed, and will not be retried by a check", *held.begin(),
                    held.size() == 1 ? "" : fmt::format(" and {} more", held.size() - 1)));
  }
  const auto unknown = std::ranges::find(state.steps, State::unknown, &StepState::state);
  if (unknown != state.steps.end()) {
    lines.push_back(fmt::format("{} needs an operator's decision", unknown->path));
  }
  return lines;
}

std::string suspension_key(const RunState& state) {
  Sequence opened = 0;
  for (const auto& entry : records::kSuspension.all(state)) {
    opened = std::max(opened, entry.value.opened);
  }
  for (const auto& entry : state.questions) {
    opened = std::max(opened, entry.second.opened);
  }
  return fmt::format("{}-{}-{}", opened, held_failures(state).size(),
                     std::ranges::count(state.steps, State::unknown, &StepState::state));
}

}  // namespace runbook
