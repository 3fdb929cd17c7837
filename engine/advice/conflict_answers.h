#pragma once
// The answers to a replay conflict, for the error report, the prompt and the web UI.

#include <string>
#include <vector>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"
#include "engine/journal/stops/open_conflicts.h"

namespace runbook {

/// Returns `resume` with the flags of the plan.
RankedAnswer plan_answer(const RankedAnswer& resume, CorrectionPlan plan);
/// Returns the answers of the conflict's row. A `resume` among them has only the answer's options.
/// REQUIRES: it is not about a correction.
RankedAnswers conflict_answers(const RunState& state, const std::string& run,
                               const ReplayConflict& conflict);
/// Returns "--reuse", "--repeat", "--new", "--rerun", or the command "cancel" or "rewind".
const std::string& answer_name(const RankedAnswer& answer);
/// Returns the options of a resume that give this answer; none if only its own command does.
CommandLine::Options answer_options(const RunState& state, const RankedAnswer& answer);

/// Returns one command for each kind of answer, with its flag for every shown conflict that accepts
/// it. They extend `resume`, or `rerun` if they discard finished work and so its approvals.
/// Corrections have one answer: their plan.
RankedAnswers answer_commands(const RunState& state, std::vector<ReplayConflict> conflicts,
                              const RankedAnswer& resume, const RankedAnswer& rerun,
                              bool may_name_loops = true);

/// Returns the stops that the next session is certain to reach, unless the recipe is edited.
std::vector<ReplayConflict> predicted_conflicts(const RunState& state);
/// Replaces a plain resume with the answers to those stops, and adapts the other commands.
RankedAnswers with_stops_answered(const RunState& state, const std::string& run,
                                  RankedAnswers steps);

}  // namespace runbook
