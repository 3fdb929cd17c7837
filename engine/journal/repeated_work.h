#pragma once
// The side effects that a rewind, --rerun or a new run would repeat. Every confirmation and every
// suggestion of such a command takes them from here.

#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/side_effects.h"

namespace runbook {

struct Repetition {
  SideEffect effect;
  /// If false, the repetition is only named: a plain resume would make it too.
  bool needs_confirmation = false;
};
using Repetitions = std::vector<Repetition>;

/// Returns whether a repetition of this once call finds the earlier work, and adds only what is
/// missing: `eth.top_up`, and `eth.deploy` with `name` and without `redeploy`. When such a call has
/// finished, it counts as idempotent, and the functions below omit it.
bool does_only_missing_work(const CallState& call);
/// Returns whether the step has a finished once call other than those.
bool has_non_idempotent_call(const RunState& state, const StepState& step);

/// Returns what is repeated when these steps start over. Ignores paths that are not steps.
Repetitions repeated_in_steps(const RunState& state, const std::vector<std::string>& steps);
/// The same when `forgotten` is discarded for the sake of `path`. The steps around `path` keep
/// their calls.
Repetitions repeated_by_rewind(const RunState& state, std::string_view path,
                               std::vector<std::string> forgotten);
/// Returns what a new run of the recipe would repeat, without the handlers.
Repetitions repeated_by_new_run(const RunState& state);

/// Returns the `creates` path of a command that was executed; nothing if it was skipped. That path
/// is the run's own output, so it does not make a repetition of the step skip the command.
std::string created_path(const CallState& call);

bool needs_confirmation(const Repetitions& repetitions);
/// Returns the calls among these that have this source.
std::vector<const CallState*> calls_among(const Repetitions& repetitions, EffectSource source);
/// Returns the first call whose outcome is still open, which prevents a rewind; else null.
/// A payment does not, because the call that replaces it cannot pay twice.
const CallState* call_blocking_rewind(const Repetitions& repetitions);

}  // namespace runbook
