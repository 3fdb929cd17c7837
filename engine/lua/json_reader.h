#pragma once
// Reads JSON text into a ValueBuilder, without a tree. It does not explain errors: parse_json()
// does. Internal to engine/lua.

#include <cstddef>
#include <optional>
#include <string_view>

namespace runbook::lua {

class ValueBuilder;

/// Returns the position of the first invalid byte, from 1; 0 if the text is deeper than `deepest`.
/// Throws as the builder does.
std::optional<std::size_t> read_json(std::string_view text, std::size_t deepest,
                                     ValueBuilder& builder);

}  // namespace runbook::lua
