#pragma once
// What a rewind and a new name do to the state of a run.

#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the step's former records, oldest first, and then its present one unless it is pending.
std::vector<const StepState*> records_of(const RunState& state, const StepState& step);
/// The same without the successes that the next one has only given another result: by a mark, or by
/// an attempt that has replayed their once calls.
std::vector<const StepState*> executions_of(const RunState& state, const StepState& step);
/// Returns the latest of the step's records that has the state `ok`; null if there is none.
const StepState* last_success(const RunState& state, const StepState& step);
/// Returns the record's result on one line, for a message: "nil" if it has none.
std::string result_text(const StepState& record);
/// Adds the step's record to RunState::former_records, if it has one. Call it before replacing it.
void keep_former_record(RunState& state, const StepState& step);
/// The same before a mark. `not-done` withdraws an earlier decision, and an equal mark replaces it.
void keep_record_before_mark(RunState& state, StepState& step, State mark);
/// Clears the results of all forgotten paths. Of those above `rewound.to` only the result goes:
/// their calls and recorded values stay, since their bodies run again up to the forgotten step.
void forget_results(RunState& state, const event::RunRewound& rewound);
/// Gives the history of `from`, and of all steps under it, to `to`. A step there that has begun
/// already, or that a person has ended, takes over the calls, and the result if it has none and
/// does not run. Returns false, and changes nothing, if nothing is under `from`. `as_in_0_1_0`:
/// also if `to` was ended by hand before it ever began, since the journal goes on from there.
bool rename_step(RunState& state, std::string_view from, std::string_view to, bool as_in_0_1_0);
/// Gives the step the body and site that `started` names.
void record_body(RunState& state, StepState& step, const event::StepStarted& started);
/// Keeps the size of the step's loop, if the event has it.
void record_loop_size(RunState& state, const StepState& step, const event::StepStarted& started);

}  // namespace runbook
