#pragma once
// The questions about input files that have changed since finished steps used them.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "engine/step/replay/finished_work.h"

namespace runbook {

/// Returns the run's tags that someone else's move of HEAD has left behind: shell words, by step.
std::map<std::string, std::vector<std::string>> outdated_tags(const RunState& state,
                                                              const std::filesystem::path& root);

/// Compares the inputs, prints the notes, and adds one finding for all outdated steps, which
/// belongs to the first of them.
void find_changed_inputs(Session& session, std::vector<OutdatedWork>& findings);

/// Asks only about edited values, which a new result can change during a session. May throw
/// SessionStop.
void check_edited_values(Session& session);

/// Applies the check of a resume to the edits that were made while the session waited for an
/// operator. `step` is about to start, or has just ended. May throw SessionStop.
/// REQUIRES: session.inputs.is_paused().
void check_inputs_after_pause(Session& session, const std::string& step);
/// Call it before an attempt takes the recorded result of a once call. If an input of that call has
/// changed since, or a step was inserted before it, throws SessionStop, unless that is accepted.
void check_inputs_of_kept_call(Session& session, const Attempt& attempt, const CallState& call);

}  // namespace runbook
