#include "engine/journal/loops/loop_records.h"

#include "engine/base/path.h"
#include "engine/journal/records/kinds.h"

namespace runbook {

std::set<std::string, std::less<>> batch_of_item(const RunState& state, std::string_view item) {
  for (int number = 1;; ++number) {
    const auto found =
        records::kBatchMembers.find(state, parent_path(item), std::to_string(number));
    if (!found) {
      return {};
    }
    std::set<std::string, std::less<>> names(found->begin(), found->end());
    if (names.contains(last_segment(item))) {
      return names;
    }
  }
}

std::string recorded_limit(const RunState& state) {
  const Json& first = state.created.item_limit;
  return records::kLimitPattern.find(state).value_or(first.is_string() ? first.get<std::string>()
                                                                       : std::string());
}

bool has_limit_matched(const RunState& state) {
  return records::kLimitMatched.exists(state);
}

bool can_correct_limit(const RunState& state) {
  return !has_limit_matched(state) ||
         (state.error.contains("detail") && state.error.at("detail").contains("exclusion"));
}

}  // namespace runbook
