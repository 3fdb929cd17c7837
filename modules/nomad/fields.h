#pragma once
// Reads fields of Nomad's answers. They are input like any other: a value of another type counts as
// none.

#include <cstdint>

#include "engine/base/json.h"

namespace runbook::nomad {

/// Returns the field, or null if there is none. Valid as long as `object`.
const Json& field(const Json& object, const char* name);
/// Returns the whole number in a field, or 0 if there is none.
std::int64_t number_in(const Json& object, const char* name);
/// Returns whether the field is true.
bool flag_in(const Json& object, const char* name);

}  // namespace runbook::nomad
