#pragma once
// Recorded results that are parsed when the recipe reads them: a resume returns many that it never
// reads.

#include "engine/base/json.h"

struct lua_State;

namespace runbook::lua {

/// Pushes a stored result; nil for an empty one and for null. An object is a table that fills
/// itself when it is first used; anything else is parsed now. Error(journal_corrupt) is thrown now,
/// or raised in Lua when such a table is used.
void push_lazy(lua_State* L, const RawJson& value);
/// Pushes an object as a table that lacks `field` until it is filled, which sets `*is_used`.
/// In an array, each object with that field becomes such a table.
void push_watched(lua_State* L, Json value, const char* field, bool* is_used);
/// Fills the table at `index`, if it is such a one. Throws Error(journal_corrupt).
void parse_lazy(lua_State* L, int index);
/// Prepares any table for raw access: parse_lazy(), then unwatch_output() (output_text.h).
void fill(lua_State* L, int index);

/// Prepares a new Lua for them. Called once, by State.
void register_lazy(lua_State* L);

}  // namespace runbook::lua
