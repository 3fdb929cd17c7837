#pragma once
// Step paths for people. The undo step of a nested step has several "undo/" in its path (see
// undo_path()), and the key of an item is escaped (see escape_key()).

#include <string>
#include <string_view>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the path for a command: with only one "undo/", unless that would name another step.
std::string typed_step(const RunState& state, std::string_view path);
/// Returns the same for a sentence, with each key as the recipe wrote it: "load/data/trips.csv".
std::string shown_step(const RunState& state, std::string_view path);

/// Returns the path that either of them stands for. Returns any other text as it is.
std::string recorded_step(const RunState& state, const std::string& typed);

}  // namespace runbook
