#include "engine/journal/side_effects.h"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string_view>

#include "engine/base/error.h"
#include "engine/journal/history.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

bool is_marked_done(const StepState& record) {
  return record.state == State::ok && record.marked && !only_waits(record.kind);
}

/// A call without a result counts only if its step made no further call before it was rewound.
/// Otherwise that call has repeated it, or carries its mark, or the recipe has handled its failure.
std::optional<EffectSource> source_of(const CallState& call, const CallState* next) {
  if (call.end != CallState::End::failed) {
    return call.end == CallState::End::ok ? EffectSource::finished_call : EffectSource::open_call;
  }
  if (next != nullptr && next->forgotten_at == call.forgotten_at) {
    return std::nullopt;
  }
  if (call.is_abandoned) {
    return EffectSource::abandoned_call;
  }
  return may_be_partly_done(call) ? std::optional(EffectSource::failed_command) : std::nullopt;
}

/// Finds the side effects that have no once call, from what each attempt recorded at its end.
class StepEffects {
 public:
  explicit StepEffects(const RunState& state) : state_(state), history_(state) {
    for (const StepState& step : state.steps) {
      if (const StepState* outer = enclosing_step(state, step)) {
        parents_.insert(outer);
      }
    }
  }

  void add(SideEffects& effects, const StepState& step) const {
    for (const StepState* record : executions_of(state_, step)) {
      if (is_marked_done(*record)) {
        continue;  // once_effects() has it
      }
      if (record->state == State::ok) {
        if (record->has_undo || history_.may_have_effect(*record)) {
          effects.push_back({EffectSource::execution, &step, nullptr, record});
        }
      } else if (may_have_acted(step, *record)) {
        effects.push_back({EffectSource::attempt, &step, nullptr, record});
      }
    }
  }

 private:
  bool may_have_acted(const StepState& step, const StepState& record) const {
    if (record.attempts == 0 || only_waits(record.kind) || record.marked ||
        has_operator_decision(record)) {
      return false;  // the attempt before a decision has its own record
    }
    const StepUsage* usage = history_.usage_of(record);
    const bool has_once_call = std::ranges::any_of(step.calls, [&](std::uint32_t index) {
      return state_.calls[index].attempt == record.attempts;
    });
    if (usage != nullptr) {
      return has_once_call ? usage->has_several_effects : usage->has_effect;
    }
    // It was killed. A step has a trace as soon as a side effect follows any other call.
    return records::kTrace.exists(state_, step.path) ||
           (!has_once_call && !parents_.contains(&step));
  }

  const RunState& state_;
  InputHistory history_;
  std::set<const StepState*> parents_;
};

/// Removes the side effects that undo functions have reverted.
class UndoneEffects {
 public:
  UndoneEffects(const RunState& state, const std::vector<UndoTarget>& planned) : state_(state) {
    std::set<std::string_view> planned_paths;
    for (const UndoTarget& target : planned) {
      planned_paths.insert(target.path);
    }
    for (const UndoTarget& target : undo_targets(state)) {
      Progress& progress = progress_[target.step];
      if (is_undone(state, target) || planned_paths.contains(target.path)) {
        progress.undone.push_back(target.record);
      } else {
        progress.is_complete = false;
      }
    }
  }

  void remove(SideEffects& effects, const StepState& step) const {
    const StepState* owner = &step;
    while (owner != nullptr && !owner->has_undo) {
      owner = enclosing_step(state_, *owner);
    }
    if (!progress_.contains(owner) || !progress_.at(owner).is_complete) {
      return;
    }
    const std::vector<const StepState*>& undone = progress_.at(owner).undone;
    const std::set<Sequence> reverted = latest_executions(effects, undone.size());
    std::erase_if(effects, [&](const SideEffect& effect) {
      if (effect.call != nullptr) {
        return reverted.contains(end_of_execution(*effect.call));
      }
      return owner != &step || effect.record->state != State::ok ||
             std::ranges::any_of(undone, [&effect](const StepState* record) {
               return record != nullptr && record->value == effect.record->value;
             });
    });
  }

 private:
  struct Progress {
    std::vector<const StepState*> undone;  ///< UndoTarget::record of each finished undo
    bool is_complete = true;
  };

  /// Identifies the execution of its step to which a call belongs.
  static Sequence end_of_execution(const CallState& call) {
    return call.forgotten ? call.forgotten_at : std::numeric_limits<Sequence>::max();
  }

  /// Each call of an undo function reverts the once calls of one execution.
  static std::set<Sequence> latest_executions(const SideEffects& effects, std::size_t count) {
    std::set<Sequence> executions;
    for (const SideEffect& effect : effects) {
      if (effect.call != nullptr) {
        executions.insert(end_of_execution(*effect.call));
      }
    }
    while (executions.size() > count) {
      executions.erase(executions.begin());
    }
    return executions;
  }

  const RunState& state_;
  std::map<const StepState*, Progress> progress_;  ///< of the steps with an undo function
};

}  // namespace

bool may_be_partly_done(const CallState& call) {
  if (call.end != CallState::End::failed) {
    return false;
  }
  const Json detail = Error::from_json(call.error).detail;
  return (detail.contains("exit") && !detail.contains("not_done")) || detail.contains("progress");
}

SideEffects once_effects(const RunState& state, const StepState& step) {
  SideEffects effects;
  for (std::size_t i = 0; i < step.calls.size(); ++i) {
    const CallState& call = state.calls[step.calls[i]];
    const CallState* next = i + 1 < step.calls.size() ? &state.calls[step.calls[i + 1]] : nullptr;
    if (const std::optional<EffectSource> source = source_of(call, next)) {
      effects.push_back({*source, &step, &call});
    }
  }
  if (!step.marked && !state.former_records.contains(step.path)) {
    return effects;  // most steps of a long run
  }
  for (const StepState* record : records_of(state, step)) {
    if (is_marked_done(*record)) {
      effects.push_back({EffectSource::mark, &step, nullptr, record});
    }
  }
  return effects;
}

SideEffects remaining_effects(const RunState& state, const std::vector<UndoTarget>& planned) {
  const StepEffects step_effects(state);
  const UndoneEffects undone(state, planned);
  SideEffects remaining;
  for (const StepState& step : state.steps) {
    if (!is_ending(step.path)) {
      SideEffects effects = once_effects(state, step);
      step_effects.add(effects, step);
      undone.remove(effects, step);
      remaining.insert(remaining.end(), effects.begin(), effects.end());
    }
  }
  return remaining;
}

}  // namespace runbook
