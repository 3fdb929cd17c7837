#pragma once
// A run whose journal is damaged cannot be resumed, but it must not block the rest of the project.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the state of a run, or nullopt if its journal is damaged or was just pruned. Otherwise
/// throws as read_run_state().
std::optional<RunState> read_intact_run_state(Store& store, std::string_view run);

/// Returns the project root that the run's first event records, without checking the journal.
/// Returns an empty string if that event cannot be read.
std::string recorded_root(Store& store, std::string_view run);

/// Ends the run as cancelled without reading its journal, which frees its recipe's lock. Its open
/// payments are given up, as by any cancel, and returned. REQUIRES: the caller has the run's lock.
std::vector<OpenIntent> set_aside(Store& store, const RunRow& row, Timestamp now,
                                  event::CancelRequested cancel);

}  // namespace runbook
