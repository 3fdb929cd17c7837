#include "engine/view/remaining_changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>

#include "engine/advice/next_commands.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/history.h"
#include "engine/journal/rewind.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/side_effects.h"
#include "engine/view/style.h"

namespace runbook {
namespace {

std::string kept_state_text(const RunState& state, const StateOption& state_option) {
  std::vector<std::string> keys;
  for (const auto& [key, value] : state.state_puts) {
    if (!value.is_null()) {
      keys.push_back(one_line(key));
    }
  }
  if (keys.empty()) {
    return {};
  }
  return fmt::format(
      "Project state is not reverted automatically. This run wrote: {}\nTo remove a key: {}\n",
      fmt::join(keys, ", "), state_option.line({.command = "state", .words = {"remove", "KEY"}}));
}

/// The remaining side effects of one step.
struct RemainingStep {
  const StepState* step;
  const StepState* undoing;  ///< see undoing_step()
  SideEffects effects;

  bool is_certain() const { return std::ranges::any_of(effects, &SideEffect::is_certain); }
};

std::vector<RemainingStep> by_step(const RunState& state, const SideEffects& effects) {
  std::vector<RemainingStep> steps;
  for (const SideEffect& effect : effects) {
    if (steps.empty() || steps.back().step != effect.step) {
      steps.push_back({effect.step, undoing_step(state, effect.step), {}});
    }
    steps.back().effects.push_back(effect);
  }
  return steps;
}

/// Returns "; earlier result: 41" for the results of the step's replaced executions.
std::string earlier_results_text(const RemainingStep& remaining) {
  std::string text;
  for (const SideEffect& effect : remaining.effects) {
    if (effect.source == EffectSource::execution && effect.is_earlier() &&
        result_text(*effect.record) != "nil") {
      text += "; earlier result: " + result_text(*effect.record);
    }
  }
  return text;
}

/// Returns "deploy  (rewound, no undo function)". A step that has simply finished needs no remark.
std::string step_line(const RemainingStep& remaining, bool shows_results) {
  const StepState& step = *remaining.step;
  std::string remark;
  if (has_operator_decision(step)) {
    remark = decision_text(step);
  } else if (step.state == State::pending) {
    remark = "rewound";
  } else if (step.state != State::ok) {
    remark = state_name(step_state_now(step, false));
  } else if (std::ranges::any_of(remaining.effects, &SideEffect::is_earlier)) {
    remark = "ran more than once";
  }
  remark += step.state == State::ok || remaining.undoing != nullptr ? "" : ", no undo function";
  remark += shows_results ? earlier_results_text(remaining) : "";
  return step.path + (remark.empty() ? "" : "  (" + remark + ")");
}

std::string list_text(std::string_view heading, const std::vector<std::string>& lines) {
  return lines.empty() ? "" : fmt::format("{}\n  {}\n", heading, fmt::join(lines, "\n  "));
}

/// An undo function may use the result of an earlier step, such as a backup, but a replay gives it
/// only the latest one. Returns a line for each such step that has had another result.
std::vector<std::string> replaced_inputs(const RunState& state, bool shows_results) {
  std::vector<std::string> lines;
  Sequence last_start = 0;
  for (const UndoTarget& target : undo_targets(state)) {
    last_start = std::max(last_start, target.step->first_started);
  }
  for (const auto& [path, records] : state.former_records) {
    const StepState* step = state.find_step(path);
    const StepState* latest = step == nullptr ? nullptr : last_success(state, *step);
    if (latest == nullptr || step->has_undo || only_waits(step->kind) || is_ending(path)) {
      continue;
    }
    const auto replaced = std::ranges::find_if(records, [&](const StepState& record) {
      return record.state == State::ok && record.finished < last_start &&
             record.value != latest->value;
    });
    if (replaced != records.end()) {
      const std::string results =
          fmt::format("  (was: {}; now: {})", result_text(*replaced), result_text(*latest));
      lines.push_back(shown_step(state, path) + (shows_results ? results : ""));
    }
  }
  return lines;
}

/// Returns the heading and the first names, and for a long list the command that shows them all.
std::string folded_list(std::string_view heading, std::vector<std::string> names,
                        const std::string& status, std::size_t width) {
  constexpr std::size_t kListed = 20;
  if (names.empty()) {
    return {};
  }
  const std::size_t omitted = names.size() - std::min(names.size(), kListed);
  names.resize(names.size() - omitted);
  const std::string text = fmt::format("{} {}{}", heading, fmt::join(names, ", "),
                                       omitted == 0 ? "" : fmt::format(" and {} more", omitted));
  return fmt::format("{}\n{}", fmt::join(wrapped(text, width), "\n"),
                     omitted == 0 ? "" : "To list them all: " + status + "\n");
}

std::string remainder_text(const RunState& state, const std::string& run,
                           const std::vector<UndoTarget>& planned, bool shows_results,
                           const StateOption& state_option) {
  std::set<const StepState*> includable;
  for (const UndoTarget& target : pending_undos(state, true)) {
    includable.insert(target.step);
  }
  for (const UndoTarget& target : planned) {
    includable.erase(target.step);
  }
  std::vector<std::string> finished;
  std::vector<std::string> repeated;
  std::vector<std::string> unfinished;
  bool can_include = false;
  for (const RemainingStep& remaining : by_step(state, remaining_effects(state, planned))) {
    const StepState& step = remaining.undoing != nullptr ? *remaining.undoing : *remaining.step;
    auto& list = step.state != State::ok ? unfinished : step.has_undo ? repeated : finished;
    list.push_back(step_line(remaining, shows_results));
    can_include = can_include || includable.contains(&step);
  }
  return list_text("These finished steps have no undo function, and their changes remain:",
                   finished) +
         list_text("Not every execution of these steps is undone, so changes may remain:",
                   repeated) +
         list_text("These steps have run again, and undo functions see only their new results:",
                   replaced_inputs(state, shows_results)) +
         list_text(
             "These unfinished, skipped or nested steps are not undone. They may have made "
             "changes:",
             unfinished) +
         (can_include ? fmt::format("To call their undo functions too: {}\n",
                                    state_option.line({"undo", run, {{"--include-failed"}}}))
                      : "") +
         kept_state_text(state, state_option);
}

}  // namespace

std::string undo_preview_text(const RunState& state, const std::string& run,
                              const std::vector<UndoTarget>& planned,
                              const StateOption& state_option) {
  return remainder_text(state, run, planned, true, state_option);
}

std::string undo_remainder_text(const RunState& state, const std::string& run,
                                const StateOption& state_option) {
  return remainder_text(state, run, {}, false, state_option);
}

std::string cancel_remainder_text(const RunState& state, const std::string& run, std::size_t width,
                                  const StateOption& state_option) {
  // The cancel's other lines name its first open call, and the calls of abandoned_work().
  const auto is_named = [&state](const SideEffect& effect) {
    return effect.source == EffectSource::open_call
               ? effect.call == &state.calls[state.open_calls.front()]
               : effect.call != nullptr && effect.step->state != State::ok;
  };
  std::vector<std::string> certain;
  std::vector<std::string> uncertain;
  for (const RemainingStep& remaining : by_step(state, remaining_effects(state))) {
    if (remaining.is_certain()) {
      certain.push_back(shown_step(state, remaining.step->path));
    } else if (!std::ranges::any_of(remaining.effects, is_named)) {
      uncertain.push_back(shown_step(state, remaining.step->path));
    }
  }
  const std::string status = state_option.line({"status", run});
  std::string text =
      folded_list("A cancel does not revert the changes of:", certain, status, width) +
      folded_list("These steps may have made changes:", uncertain, status, width);
  if (!pending_undos(state).empty()) {
    text += "To call the undo functions: " + state_option.line({"undo", run}) + "\n";
  }
  return text;
}

std::vector<std::string> remaining_steps(const RunState& state) {
  std::vector<std::string> lines;
  if (state.finished && state.phase != RunPhase::ok) {
    for (const RemainingStep& remaining : by_step(state, remaining_effects(state))) {
      lines.push_back(step_line(remaining, false));
    }
  }
  return lines;
}

}  // namespace runbook
