#pragma once
// The names of what runbook itself gives recipes without `require`: step, outcome … The one list of
// them is stdlib/core/globals.lua. Lua's own, `require`, `param` and `bigint` are not in it.

#include <string>
#include <string_view>
#include <vector>

namespace runbook::lua {

/// Returns "step", "group" and the others, in the order of the list.
const std::vector<std::string>& global_names();

/// Returns the name that a line of the list defines: "step" for "function G.step(name, options,
/// fn)". Empty if it defines none.
std::string global_defined_by(std::string_view line);

}  // namespace runbook::lua
