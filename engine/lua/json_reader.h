#pragma once
// Reads JSON text into a ValueBuilder. A string without escapes goes to Lua without a copy, which
// the JSON library cannot do. It does not explain errors: parse_json() does. Internal to
// engine/lua.

#include <cstddef>
#include <optional>
#include <string_view>

namespace runbook::lua {

class ValueBuilder;

/// Returns the offset at which the text is invalid or nested deeper than `deepest`, if it is.
/// Throws as the builder does.
std::optional<std::size_t> read_json(std::string_view text, std::size_t deepest,
                                     ValueBuilder& builder);

}  // namespace runbook::lua
