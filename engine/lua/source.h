#pragma once
// Knows where each function of the recipe stands, and a hash of its text, by which edits and
// renames are noticed.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/lua/lexer.h"

struct lua_State;

namespace runbook::lua {

struct FunctionSource {
  std::string position;   ///< "recipes/x.lua:12"; "" for functions that come from no file
  std::int64_t hash = 0;  ///< of `function … end`; 0 if another function begins on the same line
};

/// The sources that were loaded. Owned by State.
class SourceIndex {
 public:
  /// Adds a source under the name of its chunk, "@recipes/x.lua", or replaces it. Does nothing if
  /// the name has no @: our own Lua.
  void add(const std::string& chunk_name, std::string_view source);
  /// Adds a library that the recipe requires, loaded or not, for literals() alone.
  void add_required(std::string source);
  /// Returns the string literals of all sources, each followed by a NUL character.
  const std::string& literals();
  /// Returns the whole name of a file that Lua has shortened in a message, "...end/of/name.lua";
  /// any other name as it is.
  std::string full_name(const std::string& short_name) const;
  /// Returns the text of a line; empty if it is not known.
  std::string_view line(const std::string& name, int number) const;
  /// Returns what is known of the Lua function at `index`.
  const FunctionSource& of(lua_State* L, int index);

 private:
  struct Source {
    std::string text;
    bool scanned = false;
    std::vector<FunctionSpan> functions;
    std::map<int, FunctionSource> known;  ///< by line
  };
  static FunctionSource look_up(const std::string& name, const Source& source, int line);

  std::map<std::string, Source, std::less<>> sources_;
  FunctionSource nowhere_;
  std::vector<std::string> required_;
  std::optional<std::string> literals_;  ///< computed when first needed
};

}  // namespace runbook::lua
