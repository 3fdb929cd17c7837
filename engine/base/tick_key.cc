#include "engine/base/tick_key.h"

#include <cstddef>

#include "engine/base/error.h"

namespace runbook {

std::optional<Timestamp> tick_time(std::string_view once_for, Timestamp created) {
  const std::string_view word = once_for.substr(0, once_for.find(' '));
  if (word.starts_with(kManualTick)) {
    return created;
  }
  try {
    return word.ends_with('Z') ? std::optional(parse_timestamp(word)) : std::nullopt;
  } catch (const Error&) {  // --once-for accepts any text
    return std::nullopt;
  }
}

std::string_view tick_scope(std::string_view once_for) {
  const std::size_t space = once_for.find(' ');
  return space != std::string_view::npos && tick_time(once_for, 0) ? once_for.substr(space + 1)
                                                                   : std::string_view();
}

bool are_of_different_schedules(std::string_view once_for, std::string_view other) {
  const std::string_view first = tick_scope(once_for);
  const std::string_view second = tick_scope(other);
  return !first.empty() && !second.empty() && first != second;
}

}  // namespace runbook
