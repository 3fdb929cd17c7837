#pragma once
// For searches that do not depend on the kind of a record.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the JSON text of all of the run's records, in no particular order.
inline std::string recorded_values_text(const RunState& state) {
  std::string text;
  for (const auto& record : state.values) {
    text += dump_json(record.second);
  }
  return text;
}

}  // namespace runbook
