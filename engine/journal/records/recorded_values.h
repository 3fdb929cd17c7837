#pragma once
// For searches that cover several kinds of records.

#include <algorithm>
#include <string>
#include <string_view>

#include "engine/journal/records/value_key.h"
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

/// Returns whether a rewind could renew a result of `uuid` or `random`. It keeps those of the
/// recipe's top level. The kind of a `random` record includes its range.
inline bool has_random_values_in_steps(const RunState& state) {
  return std::ranges::any_of(state.values, [](const auto& record) {
    const std::string_view scope = scope_of_key(record.first);
    const std::string_view kind = std::string_view(record.first).substr(scope.size() + 1);
    return !scope.empty() && (kind.starts_with("uuid") || kind.starts_with("random"));
  });
}

}  // namespace runbook
