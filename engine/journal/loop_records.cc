#include "engine/journal/loop_records.h"

namespace runbook {

std::string recorded_limit(const RunState& state) {
  const auto found = state.values.find(value_key("", kItemLimit, kLimitPattern));
  const Json& pattern = found == state.values.end() ? state.created.item_limit : found->second;
  return pattern.is_string() ? pattern.get<std::string>() : std::string();
}

bool has_limit_matched(const RunState& state) {
  return state.values.contains(value_key("", kItemLimit, kLimitMatched));
}

}  // namespace runbook
