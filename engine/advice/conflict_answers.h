#pragma once
// The answers to a replay conflict, for the error report, the prompt and the web UI.

#include <string>
#include <vector>

#include "engine/advice/suggestion.h"
#include "engine/journal/run_state.h"
#include "engine/journal/stops/open_conflicts.h"

namespace runbook {

/// Returns whether the conflict is about finished steps whose files or code have changed.
bool asks_about_correction(const RunState& state, const OpenConflict& conflict);
/// Returns the answers of the conflict's row. A `resume` among them has only the answer's options.
Suggestions conflict_answers(const RunState& state, const std::string& run,
                             const OpenConflict& conflict);
/// Returns "--reuse", "--repeat", "--new", "--rerun", a Suggestion::name, or the command "cancel"
/// or "rewind".
const std::string& answer_name(const Suggestion& answer);
/// Returns the options of a resume that give this answer; none if only its own command does.
std::vector<Suggestion::Option> answer_options(const RunState& state, const Suggestion& answer);

/// Returns one command for each kind of answer, with its flag for every shown conflict that accepts
/// it. They extend `resume`, or `rerun` if they discard finished work and so its approvals.
Suggestions answer_commands(const RunState& state, const std::vector<OpenConflict>& conflicts,
                            const Suggestion& resume, const Suggestion& rerun,
                            bool may_name_loops = true);

/// Returns the stops that the next session is certain to reach, unless the recipe is edited.
std::vector<OpenConflict> predicted_conflicts(const RunState& state);
/// Replaces a plain resume with the answers to those stops, and adapts the other commands.
Suggestions with_stops_answered(const RunState& state, const std::string& run, Suggestions steps);

}  // namespace runbook
