#pragma once
// Reads the arguments with which a recipe describes a step. Indexes are absolute.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// Returns the name at `index` as a segment of a path. Throws Error(step_name_invalid); `function`
/// names the caller.
std::string read_name(lua_State* L, int index, std::string_view function);

/// Returns the option table at `index`; an empty one for nil. The names of the options that are
/// functions are added to `functions`, and their values are null. Throws Error(option_invalid |
/// value_not_data) for anything else; `what` names it.
Json read_options(lua_State* L, int index, const std::string& what,
                  std::set<std::string>& functions);

/// Notes where the function at the index stands, and the hash of its text.
void read_source(Globals& globals, lua_State* L, int function, StepSpec& spec);

/// Reads a step from its name, options and body at these indexes; `function` 0: it has no body
/// there. `also` names options that are allowed beside those of a step; `data` receives the option
/// table, if there is one. Leaves `kind` to the caller. Throws Error for what is wrong.
StepSpec read_step(Globals& globals, lua_State* L, int name, int options, int function,
                   const std::vector<std::string_view>& also, Json& data);

}  // namespace runbook::lua
