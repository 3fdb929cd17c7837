#pragma once
// The questions about input files that have changed since finished steps used them.

#include <string>
#include <vector>

#include "engine/step/replay/finished_work.h"

namespace runbook {

/// Compares the inputs, prints the notes, and adds one finding for each file with outdated steps.
/// The finding belongs to the first of those steps, and its answer covers all of them.
void find_changed_inputs(Session& session, std::vector<OutdatedWork>& findings);

/// Returns false for most loops, without visiting the steps.
bool may_have_removed_items(const Session& session, const std::string& loop);
/// A step may have read a loop's list again from a corrected file. If a finished item has left the
/// list, a new item may be the same work under another key. Warns of that, or throws SessionStop.
/// REQUIRES: the items of the list count as requested.
Task<void> check_removed_items(Session& session, std::string loop, std::size_t size);

}  // namespace runbook
