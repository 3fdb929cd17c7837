#pragma once
// Explains syntax errors that come from writing another language in a recipe, or from a file that
// is not Lua at all.

#include <string>
#include <string_view>

namespace runbook::lua {

/// Returns what to write instead if this line of `source` (from 1) uses syntax that Lua 5.1 lacks;
/// otherwise an empty string.
std::string_view foreign_syntax_hint(std::string_view source, int line);

/// Returns where to learn how to convert the file, if its name or its `#!` line shows that it is a
/// shell script or Markdown; otherwise an empty string.
std::string conversion_hint(std::string_view name, std::string_view source = {});

}  // namespace runbook::lua
