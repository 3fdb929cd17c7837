#include "engine/journal/records/record.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/error.h"
#include "engine/journal/records/value_key.h"

namespace runbook::records {

bool RecordKind::matches(const event::ValueRecorded& recorded) const {
  return recorded.function == function_ && recorded.key.starts_with(key_prefix_);
}

const Json* RecordKind::find_stored(const RunState& state, std::string_view scope,
                                    std::string_view key) const {
  const std::string unscoped = value_key("", function_, key_prefix_).append(key);
  if (!scope.empty() && !state.scoped_value_keys.contains(unscoped)) {
    return nullptr;
  }
  const auto found = state.values.find(std::string(scope) + unscoped);
  return found == state.values.end() ? nullptr : &found->second;
}

// The keys are already in this order, because the separator precedes every character of a path.
std::vector<RecordKind::Stored> RecordKind::all_stored(const RunState& state) const {
  const std::string prefix = value_key("", function_, key_prefix_);
  const auto scoped = state.scoped_value_keys.lower_bound(prefix);
  const bool has_scoped = scoped != state.scoped_value_keys.end() && scoped->starts_with(prefix);
  std::vector<Stored> all;
  for (auto entry = state.values.lower_bound(prefix); entry != state.values.end(); ++entry) {
    const auto& [key, value] = *entry;
    const std::string_view scope = scope_of_key(key);
    const std::string_view rest = std::string_view(key).substr(scope.size());
    if (rest.starts_with(prefix)) {
      all.push_back({.scope = scope, .key = rest.substr(prefix.size()), .value = &value});
    } else if (!has_scoped) {
      break;
    }
  }
  return all;
}

event::ValueRecorded RecordKind::stored_event(Json value, std::string_view key) const {
  return {.function = std::string(function_),
          .key = std::string(key_prefix_).append(key),
          .value = std::move(value)};
}

void RecordKind::reject_value() const {
  throw Error(Code::journal_corrupt,
              fmt::format("a \"{}\" record in the journal has an invalid value", function_));
}

}  // namespace runbook::records
