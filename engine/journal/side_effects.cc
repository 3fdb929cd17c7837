#include "engine/journal/side_effects.h"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <set>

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
        if (history_.may_have_effect(*record) || needs_undo(step, *record)) {
          effects.push_back({EffectSource::execution, &step, nullptr, record});
        }
      } else if (may_have_acted(step, *record)) {
        effects.push_back({EffectSource::attempt, &step, nullptr, record});
      }
    }
  }

 private:
  /// An undo function declares a side effect, even if no call shows it.
  bool needs_undo(const StepState& step, const StepState& record) const {
    const StepState* latest = last_success(state_, step);
    return record.has_undo && (&record == latest || record.value != latest->value);
  }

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

constexpr Sequence kNever = std::numeric_limits<Sequence>::max();

/// Returns the event at which a rewind has discarded the call, or at which the next success of its
/// step has replaced the record. An attempt belongs to the success that follows it.
Sequence replaced_at(const RunState& state, const SideEffect& effect) {
  if (effect.call != nullptr) {
    return effect.call->forgotten_at != 0 ? effect.call->forgotten_at : kNever;
  }
  if (effect.source != EffectSource::attempt) {
    for (const StepState* record : executions_of(state, *effect.step)) {
      if (record->state == State::ok && record->finished > effect.record->finished) {
        return record->finished;
      }
    }
  }
  return kNever;
}

/// Returns whether this call of an undo function reverts the effect. REQUIRES: the effect is of the
/// target's step, or of a step below it.
bool reverts(const RunState& state, const UndoTarget& target, const SideEffect& effect) {
  if (target.record == nullptr) {
    const bool is_own_success = effect.step == target.step && effect.call == nullptr &&
                                effect.source != EffectSource::attempt;
    return !is_own_success && replaced_at(state, effect) > target.step->started;
  }
  // Of several executions with this result, the function is taken to revert only the latest.
  Sequence end = 0;
  for (const StepState* record : executions_of(state, *target.step)) {
    if (record->state == State::ok && record->value == target.record->value) {
      end = record->finished;
    }
  }
  const Sequence begun = effect.call != nullptr                   ? effect.call->begun
                         : effect.source == EffectSource::attempt ? effect.record->started
                                                                  : effect.record->finished;
  return begun <= end && replaced_at(state, effect) > end;
}

/// Returns the finished and planned calls of undo functions, by their steps.
std::map<const StepState*, std::vector<UndoTarget>> finished_undos(
    const RunState& state, const std::vector<UndoTarget>& planned) {
  std::map<const StepState*, std::vector<UndoTarget>> undos;
  for (const UndoTarget& target : planned) {
    undos[target.step].push_back(target);
  }
  for (const UndoTarget& target : undo_targets(state)) {
    if (is_undone(state, target)) {
      undos[target.step].push_back(target);
    }
  }
  return undos;
}

}  // namespace

const StepState* undoing_step(const RunState& state, const StepState* step) {
  while (step != nullptr && !step->has_undo) {
    step = enclosing_step(state, *step);
  }
  return step;
}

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
  const auto undos = finished_undos(state, planned);
  SideEffects remaining;
  for (const StepState& step : state.steps) {
    if (!is_ending(step.path)) {
      SideEffects effects = once_effects(state, step);
      step_effects.add(effects, step);
      if (const auto found = undos.find(undoing_step(state, &step)); found != undos.end()) {
        for (const UndoTarget& target : found->second) {
          std::erase_if(effects,
                        [&](const SideEffect& effect) { return reverts(state, target, effect); });
        }
      }
      remaining.insert(remaining.end(), effects.begin(), effects.end());
    }
  }
  return remaining;
}

}  // namespace runbook
