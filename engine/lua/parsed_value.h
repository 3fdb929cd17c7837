#pragma once
// Builds the Lua value of a text that may be large. Implemented in state.cc. Internal to
// engine/lua.

#include <cstddef>
#include <functional>
#include <string_view>

struct lua_State;

namespace runbook::lua {

/// Calls `push`, on an empty stack, under the memory limit, even if Lua is not running. Pushes the
/// top value that it leaves, and returns whether there is one. Throws what it throws, and
/// Error(out_of_memory), which names `what`, after freeing the partial value.
bool push_parsed_value(lua_State* L, std::size_t text_size, std::string_view what,
                       const std::function<void()>& push);

}  // namespace runbook::lua
