#pragma once
// The globals of a called recipe. They are the sandbox's globals, except for those that set()
// replaces, such as `require` and `output`. Every function that the recipe or its modules define
// keeps this environment, so it also applies to a `finally` or a probe that runs much later.

#include <optional>

#include "engine/lua/ref.h"

struct lua_State;

namespace runbook::lua {

class State;

class Environment {
 public:
  /// `state` must outlive it.
  explicit Environment(State& state);
  Environment(const Environment&) = delete;
  Environment& operator=(const Environment&) = delete;

  /// Pops the value on top of State::main(), and makes it the global `name`.
  void set(const char* name);
  /// Gives the environment to the Lua function on top of `L`.
  void apply(lua_State* L) const;
  /// Like State::hide_null_fields(), for the functions of this environment.
  void hide_null_fields(bool hide);
  /// Lets Lua collect the environment and its modules once none of its functions is left.
  /// Afterwards, only those functions may cause calls of the other methods.
  void release() { table_ = {}; }

 private:
  void push(lua_State* L) const;

  State& state_;
  Ref table_;
};

/// Returns what hide_null_fields() says for the function at `index`; nullopt if the function does
/// not belong to a called recipe.
std::optional<bool> own_null_rule(lua_State* L, int index);

}  // namespace runbook::lua
