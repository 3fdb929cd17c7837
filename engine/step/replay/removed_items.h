#pragma once
// The question about finished items that have left their loop's list.

#include <cstddef>
#include <string>

#include "engine/step/session.h"

namespace runbook {

/// Returns false for most loops, without visiting the steps.
bool may_have_removed_items(const Session& session, const std::string& loop);
/// A step may have read a loop's list again from a corrected file. If a finished item has left the
/// list, a new item may be the same work under another key. Throws SessionStop in that case.
/// REQUIRES: the items of the list count as requested.
Task<void> check_removed_items(Session& session, std::string loop, std::size_t size);

}  // namespace runbook
