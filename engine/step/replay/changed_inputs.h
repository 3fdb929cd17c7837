#pragma once
// The questions about input files that have changed since finished steps used them.

#include <string>
#include <vector>

#include "engine/step/replay/finished_work.h"

namespace runbook {

/// Compares the inputs, prints the notes, and adds one finding for each file with outdated steps.
/// The finding belongs to the first of those steps, and its answer covers all of them.
void find_changed_inputs(Session& session, std::vector<OutdatedWork>& findings);

/// Applies the check of a resume to the edits that were made while the session waited for an
/// operator. `step` is about to start, or has just ended. May throw SessionStop.
/// REQUIRES: session.inputs.is_paused().
void check_inputs_after_pause(Session& session, const std::string& step);
/// Call it before an attempt takes the recorded result of a once call. If an input of that call has
/// changed since, warns or throws SessionStop.
void check_inputs_of_kept_call(Session& session, const Attempt& attempt, const CallState& call);

/// Returns false for most loops, without visiting the steps.
bool may_have_removed_items(const Session& session, const std::string& loop);
/// A step may have read a loop's list again from a corrected file. If a finished item has left the
/// list, a new item may be the same work under another key. Warns of that, or throws SessionStop.
/// REQUIRES: the items of the list count as requested.
Task<void> check_removed_items(Session& session, std::string loop, std::size_t size,
                               OnReplay on_replay);

}  // namespace runbook
