#pragma once
// Inspects the recipe's innermost function in a thread that has failed. It calls no metamethods.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <luajit-2.1/lua.hpp>

#include "engine/base/error.h"

namespace runbook::lua {

/// What a variable or field held.
struct InspectedValue {
  int type = LUA_TNONE;  ///< LUA_TNONE if it was not found
  bool is_project_function = false;
  bool has_metatable = false;
  std::vector<std::string> functions, fields;  ///< sorted, and including inherited ones
};

class FailedFrame {
 public:
  /// `is_text`: the thread has raised a string, so the error cannot come from another thread.
  FailedFrame(lua_State* thread, const Error& error, bool is_text);

  lua_State* thread() const { return thread_; }
  /// Returns the text of the failed line. It is empty if the error arose in another thread, or if
  /// a tail call has replaced the frame.
  std::string_view line() const { return line_; }
  /// Returns the name of the function that the line was calling, or "".
  const std::string& callee() const { return callee_; }
  /// Returns "global", "field", "method", "local" or "upvalue" for that name.
  const std::string& callee_kind() const { return callee_kind_; }
  /// Returns the name of the built-in source that the call was executing, such as "eth".
  const std::string& callee_source() const { return callee_source_; }

  /// Returns what precedes `.name` or `:name` in the line: "fs", "a.b", "require('fs')", or "".
  std::string owner_of(std::string_view name) const;
  /// Looks up a result of owner_of(), or a field of it.
  InspectedValue inspect(std::string_view path) const;

 private:
  bool push_variable(const std::string& name) const;

  lua_State* thread_;
  lua_Debug frame_{};
  int line_number_ = 0;
  std::string_view line_;
  std::string callee_, callee_kind_, callee_source_;
};

/// Returns the letters, digits and underscores that start at this position.
std::string_view identifier_at(std::string_view text, std::size_t position);

}  // namespace runbook::lua
