#pragma once
// A pseudo-run is a finished run that executed no recipe. It records a `state remove` or a
// schedule.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/clock.h"
#include "engine/journal/events/event.h"
#include "engine/store/store.h"

namespace runbook {

// These take the place of a recipe's path, which always ends in ".lua".
inline constexpr const char* kStateRemovalRecipe = "(state remove)";
inline constexpr const char* kScheduleRecipe = "(schedule)";

bool is_pseudo_run(const RunRow& row);

/// Creates the run, and writes its whole journal in one commit. Adds the user and the host to
/// `created`. `blob` is stored unless it is empty. Throws as the store does.
void write_pseudo_run(Store& store, Clock& clock, const std::string& id, event::RunCreated created,
                      const std::vector<Payload>& contents, std::string_view blob = {});

}  // namespace runbook
