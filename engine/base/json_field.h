#pragma once
// Reads a field that may be large. Json::value() would copy it.

#include <string>

#include "engine/base/json.h"

namespace runbook {

/// Returns null if `object` has no such field. The reference is valid as long as the field is.
inline const Json& field_or_null(const Json& object, const std::string& name) {
  static const Json absent;
  const auto field = object.find(name);
  return field == object.end() ? absent : *field;
}

}  // namespace runbook
