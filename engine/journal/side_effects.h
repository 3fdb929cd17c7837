#pragma once
// The list of a run's side effects: the work that has or may have taken effect, and was not undone.
// A skip, mark or rewind changes the state of a step, but removes nothing from this list. Only an
// undo, a probe or `mark not-done` does.

#include <cstdint>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/journal/undo_order.h"

namespace runbook {

enum class EffectSource : std::uint8_t {
  finished_call,
  open_call,
  abandoned_call,  ///< see CallState::is_abandoned
  failed_command,  ///< may be partly done
  mark,            ///< an operator has marked the step as done
  execution,       ///< the step has finished, and has had side effects of any class
  attempt,         ///< an attempt without a result may have had some
};

/// The run's state owns what it points to.
struct SideEffect {
  EffectSource source;
  const StepState* step;              ///< its present record
  const CallState* call = nullptr;    ///< for the first four sources
  const StepState* record = nullptr;  ///< for the others: `step`, or one of its former records

  bool is_certain() const {
    return source == EffectSource::finished_call || source == EffectSource::mark ||
           source == EffectSource::execution;
  }
  /// Returns whether a rewind or a later attempt has replaced it in the step's record.
  bool is_earlier() const { return call != nullptr ? call->forgotten : record != step; }
};
using SideEffects = std::vector<SideEffect>;

/// Returns the step whose undo function covers this one; null if there is none.
const StepState* undoing_step(const RunState& state, const StepState* step);

/// Returns whether the command of a failed call has run, so that it may have left changes.
bool may_be_partly_done(const CallState& call);

/// Returns the step's non-idempotent side effects, whether or not they were undone: its once calls,
/// and work that an operator has marked as done.
SideEffects once_effects(const RunState& state, const StepState& step);

/// Returns the side effects of the recipe's steps that are not undone, in the order of the steps.
/// Omits `finally`, `on_fail` and undo steps. An undo function covers its own step, and the nested
/// steps that have none. The `planned` undo steps count as finished.
SideEffects remaining_effects(const RunState& state, const std::vector<UndoTarget>& planned = {});

}  // namespace runbook
