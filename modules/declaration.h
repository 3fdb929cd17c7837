#pragma once
// Short forms for what declarations of primitives say again and again. An option is a row of its
// name, type, whether it is required, and its help.

#include "engine/module/module.h"

namespace runbook {

/// Returns the option as one that may also be given by position.
inline Option positional(Option option) {
  option.positional = true;
  return option;
}
/// Returns the option as one that has this value if it is not given.
inline Option with_fallback(Option option, Json fallback) {
  option.fallback = std::move(fallback);
  return option;
}

/// Returns the result of a primitive that returns a table with these fields.
inline Result table_with(std::vector<Field> fields) {
  return {"table", "", std::move(fields)};
}

/// Returns `first` and behind it `more`: options, fields or errors.
template <typename Item>
std::vector<Item> joined(std::vector<Item> first, const std::vector<Item>& more) {
  first.insert(first.end(), more.begin(), more.end());
  return first;
}

}  // namespace runbook
