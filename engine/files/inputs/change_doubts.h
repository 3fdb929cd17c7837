#pragma once
// Tells an operator's correction from a change that the run itself may have made.

#include <string>

#include "engine/journal/records/input_records.h"

namespace runbook {

struct ChangeWindow {
  Sequence verified = 0;  ///< the last event at which all files were compared
  Sequence seen = 0;      ///< the last event at which this file had its recorded version
  Timestamp idle = 0;     ///< attempts that started before this time had ended before the change
};

/// Returns why the run itself may have changed a file, or else an empty string.
std::string doubt_about_change(const RunState& state, const InputHistory& history,
                               const ChangeWindow& window);

}  // namespace runbook
