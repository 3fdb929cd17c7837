#pragma once
// The phase of a run, and the commands to suggest in it. Views get them from decision.h.

#include <optional>
#include <string>
#include <vector>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"
#include "engine/journal/stops/open_conflicts.h"

namespace runbook {

/// Returns the phase as it is now: running as long as somebody drives the run, also if it waits;
/// interrupted if nobody does and the last session has no recorded end; else the recorded one.
RunPhase phase_now(const RunState& state, bool driven);
/// Returns the state of a step as it is now: interrupted if the record says running and nobody
/// drives the run; else the recorded one.
State step_state_now(const StepState& step, bool driven);

/// Returns what can be done in this phase at `now`, the best first. Empty if the run continues
/// without an operator, or nothing is left to do.
RankedAnswers next_steps(const RunState& state, const std::string& run, RunPhase phase,
                         Timestamp now);
/// Returns the same for these open conflicts, whose values the meanings show if they are loaded.
RankedAnswers steps_for_conflicts(const RunState& state, const std::string& run,
                                  const std::vector<ReplayConflict>& conflicts);
/// Returns what follows an operator's mark, skip or rewind.
RankedAnswers steps_after_repair(const RunState& state, const std::string& run);
/// Returns the command for the last line of plain output, if a plain resume would not help.
std::optional<CommandLine> command_instead_of_resume(const RunState& state, const std::string& run,
                                                     RunPhase phase, Timestamp now);
bool must_choose(const RankedAnswers& steps);

/// Returns whether runbook itself now ends a run that has failed with this error, because somebody
/// has cancelled it meanwhile. Then nothing is left to type.
bool is_ended_next(const RunState& state, const Json& error);
/// Returns the commands that show the output and the attempts of the step that failed or has an
/// unknown outcome; none if there is no such step.
std::vector<CommandLine> look_commands(const RunState& state, const std::string& run,
                                       RunPhase phase);

}  // namespace runbook
