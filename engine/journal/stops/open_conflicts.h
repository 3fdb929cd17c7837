#pragma once
// The replay conflicts that have stopped a session.

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/journal/run_state.h"
#include "engine/journal/stops/conflict.h"

namespace runbook {

class SharedStore;

/// An error report shows this many conflicts, and its commands answer only those.
inline constexpr std::size_t kShownConflicts = 5;
/// In the run's directory: the details of the open conflicts, from conflict_details_json().
inline constexpr const char* kConflictDetailsFile = "until_end/conflicts.json";

/// In the detail of a session's error: its process continues with the plan for a correction.
inline constexpr const char* kFollowsPlan = "follows_plan";
inline bool follows_plan(const event::SessionEnded& ended) {
  return ended.error.contains("detail") && ended.error.at("detail").contains(kFollowsPlan);
}

/// Returns the conflicts that the error of a stopped session lists; none for any other error.
std::vector<ReplayConflict> conflicts_in_error(const Error& error);
/// Returns the conflicts of the last session whose steps still need an answer.
std::vector<ReplayConflict> unanswered_conflicts(const RunState& state);
/// Returns "outdated work" or "a replay conflict" for those conflicts; nothing if there are none.
std::string conflict_label(const RunState& state);
/// Adds the details, or the reason why they cannot be read. Reads them from `source`, unless it
/// is null.
void load_conflict_details(std::vector<ReplayConflict>& conflicts,
                           const std::filesystem::path& run_directory, SharedStore* source);
/// Returns the details by step. The other private fields are under the empty key, also by step.
Json conflict_details_json(const std::vector<ReplayConflict>& conflicts);

}  // namespace runbook
