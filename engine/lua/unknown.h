#pragma once
// Values that a dry run cannot know: results of skipped calls and abandoned steps. In Lua each is a
// userdata that yields its predicted fields and raises Error(unknown_in_plan) on any other use. Its
// stored form is an object with the predicted fields and the tag
// "$unknown": {origin, table?, guess?} (engine/step/dry_run.h). Internal to engine/lua.

#include <string_view>

struct lua_State;

namespace runbook::lua {

class State;

inline constexpr std::string_view kUnknownTag = "$unknown";

/// Enables unknown values. Also replaces pcall, and the standard functions that would mistake such
/// a value for a known one (stdlib/core/unknown.lua). REQUIRES: Hooks::guess_used is set, and the
/// recipe has not been loaded.
void enable_unknown_values(State& state);

/// Replaces the table on top of the stack, which has the tag, by the unknown value.
void make_unknown(lua_State* L);
/// Pushes the table of the unknown value at `index`. Returns false, and pushes nothing, if the
/// value is known.
bool push_unknown_table(lua_State* L, int index);
/// Throws Error(unknown_in_plan) if the value at `index` is unknown.
void require_known(lua_State* L, int index);

}  // namespace runbook::lua
