#pragma once
// Text from outside may be any bytes; what is recorded is UTF-8.

#include <string>
#include <string_view>

#include "engine/base/json.h"

namespace runbook {

/// Returns the text with U+FFFD in place of each byte that is not well-formed.
std::string valid_text(std::string_view text);

/// Returns the value as JSON text, with U+FFFD for what is not UTF-8 in its strings. Never fails.
RawJson valid_json(const Json& value);

}  // namespace runbook
