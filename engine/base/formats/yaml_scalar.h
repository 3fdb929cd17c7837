#pragma once
// What a plain YAML scalar means by the core schema.

#include <optional>
#include <string_view>

#include "engine/base/json.h"

namespace runbook {

/// Returns null, a boolean, a number or the text itself; nothing for infinities and NaN, which are
/// not data. Unlike in the schema, whole numbers stay text if they have leading zeros, more than 13
/// digits behind 0x or 0o, or do not fit into an int64. So does what no double can hold: 1e999.
std::optional<Json> resolve_plain_scalar(std::string_view text);

/// Returns whether another parser may read a plain scalar, which is a string for
/// resolve_plain_scalar(), as a boolean, a number or a timestamp.
bool may_have_other_type(std::string_view text);

}  // namespace runbook
