#pragma once
// The records of batches and of --limit. Each is a function of value.recorded.

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "engine/journal/run_state.h"

namespace runbook {

/// In the scope of a loop, by number: the names of the items in a batch.
inline constexpr std::string_view kBatchMembers = "batch";
/// In the scope of the run, with the keys below.
inline constexpr const char* kItemLimit = "limit";
inline constexpr const char* kLimitPattern = "pattern";  ///< replaces the pattern in run.created
inline constexpr const char* kLimitMatched = "matched";

/// Returns the names of the items in the batch of this item; none if its loop has no batches.
std::set<std::string, std::less<>> batch_of_item(const RunState& state, std::string_view item);

/// Returns the run's pattern; empty if it has none.
std::string recorded_limit(const RunState& state);
/// Returns whether the pattern has selected an item in any session.
bool has_limit_matched(const RunState& state);

}  // namespace runbook
