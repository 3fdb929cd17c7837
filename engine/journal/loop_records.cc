#include "engine/journal/loop_records.h"

#include "engine/base/path.h"

namespace runbook {

std::set<std::string, std::less<>> batch_of_item(const RunState& state, std::string_view item) {
  for (int number = 1;; ++number) {
    const auto found =
        state.values.find(value_key(parent_path(item), kBatchMembers, std::to_string(number)));
    if (found == state.values.end()) {
      return {};
    }
    auto names = found->second.get<std::set<std::string, std::less<>>>();
    if (names.contains(last_segment(item))) {
      return names;
    }
  }
}

std::string recorded_limit(const RunState& state) {
  const auto found = state.values.find(value_key("", kItemLimit, kLimitPattern));
  const Json& pattern = found == state.values.end() ? state.created.item_limit : found->second;
  return pattern.is_string() ? pattern.get<std::string>() : std::string();
}

bool has_limit_matched(const RunState& state) {
  return state.values.contains(value_key("", kItemLimit, kLimitMatched));
}

}  // namespace runbook
