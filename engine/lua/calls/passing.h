#pragma once
// Passes arguments from Lua to a primitive, and its result back. A run does so, and the reading of
// a recipe's header.

#include <filesystem>
#include <string>

#include "engine/lua/values.h"
#include "engine/module/module.h"

struct lua_State;

namespace runbook::lua {

/// Returns the arguments on the stack as options. Throws as to_json() and check_arguments() do.
Json read_arguments(lua_State* L, const std::string& name, const Function& function,
                    const std::filesystem::path& root);

/// Pushes the result; nil for null.
void push_result(lua_State* L, const Json& result, Form form);

}  // namespace runbook::lua
