#pragma once
// Explains syntax errors that come from writing Lua 5.3 or 5.4 in a recipe.

#include <string_view>

namespace runbook::lua {

/// Returns what to write instead if this line of `source` (from 1) uses syntax that Lua 5.1 lacks;
/// otherwise an empty string.
std::string_view newer_syntax_hint(std::string_view source, int line);

}  // namespace runbook::lua
