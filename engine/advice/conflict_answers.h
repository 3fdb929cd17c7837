#pragma once
// The answers to a replay conflict, for the error report, the prompt and the web UI.

#include <string>
#include <vector>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"
#include "engine/journal/stops/open_conflicts.h"

namespace runbook {

/// Returns whether the conflict is about finished steps whose files or code have changed.
bool asks_about_correction(const RunState& state, const ReplayConflict& conflict);
/// Returns whether there are conflicts, and all of them are.
bool asks_about_corrections(const RunState& state, const std::vector<ReplayConflict>& conflicts);
/// Returns the answers of the conflict's row. A `resume` among them has only the answer's options.
RankedAnswers conflict_answers(const RunState& state, const std::string& run,
                               const ReplayConflict& conflict);
/// Returns "--reuse", "--repeat", "--new", "--rerun", a RankedAnswer::name, or the command "cancel"
/// or "rewind".
const std::string& answer_name(const RankedAnswer& answer);
/// Returns the options of a resume that give this answer; none if only its own command does.
CommandLine::Options answer_options(const RunState& state, const RankedAnswer& answer);

/// Returns one command for each kind of answer, with its flag for every shown conflict that accepts
/// it. They extend `resume`, or `rerun` if they discard finished work and so its approvals.
RankedAnswers answer_commands(const RunState& state, const std::vector<ReplayConflict>& conflicts,
                              const RankedAnswer& resume, const RankedAnswer& rerun,
                              bool may_name_loops = true);

/// Returns the stops that the next session is certain to reach, unless the recipe is edited.
std::vector<ReplayConflict> predicted_conflicts(const RunState& state);
/// Replaces a plain resume with the answers to those stops, and adapts the other commands.
RankedAnswers with_stops_answered(const RunState& state, const std::string& run,
                                  RankedAnswers steps);

}  // namespace runbook
