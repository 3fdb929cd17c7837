#pragma once
// Queries about the batches and the --limit of a run.

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the names of the items in the batch of this item; none if its loop has no batches.
std::set<std::string, std::less<>> batch_of_item(const RunState& state, std::string_view item);

/// Returns the run's pattern; empty if it has none.
std::string recorded_limit(const RunState& state);
/// Returns whether the pattern has selected an item in any session.
bool has_limit_matched(const RunState& state);
/// Returns whether the pattern has matched nothing yet, or has stopped the run as mistyped.
bool can_correct_limit(const RunState& state);

}  // namespace runbook
