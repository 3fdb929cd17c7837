#pragma once
// Warnings about replay conflicts that did not stop the run.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/records/record.h"
#include "engine/journal/run_state.h"

namespace runbook {

class Journal;

struct ReplayWarning {
  std::string step, kind, call, text;

  /// Returns its kind as JSON and recipe tests have it.
  std::string recorded_kind() const;
  /// Returns the warning as a line without arguments or results.
  std::string line() const;
};

/// Returns the event that records the warning for its step, in place of an earlier one.
event::ValueRecorded replay_warning_event(const ReplayWarning& warning);
/// Records the warning, unless the step already has one of this kind for this call.
void record_replay_warning(Journal& journal, const ReplayWarning& warning, std::uint32_t attempt);

}  // namespace runbook
