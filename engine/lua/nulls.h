#pragma once
// Fields that are null in JSON. In Lua they read as nil, so that `if row.deleted_at then` does what
// it says; whoever lists or encodes the table finds them all the same. In some runs of earlier
// versions, the recipe reads `data.null` instead (State::hide_null_fields). runbook's own Lua never
// does.
// Internal to engine/lua.

struct lua_State;

namespace runbook::lua {

/// Pops a key, and notes that the table below it has null there.
void add_null_field(lua_State* L);
/// Notes that the field is null no longer. `key` is the index of its key, and not negative.
void drop_null_field(lua_State* L, int table, int key);
/// Does so for each field that the table on top also has a value for, because JSON named it again.
/// Returns whether a null field remains.
bool drop_assigned_null_fields(lua_State* L);
/// Pushes a table whose keys are the null fields of the one at `index`. Returns false, and pushes
/// nothing, if it has none. A key that the table itself has was assigned since.
bool push_null_fields(lua_State* L, int index);
/// Pushes what the table at index 1 gives for the key at index 2, which it lacks: nil or data.null.
void push_absent_field(lua_State* L);
/// Puts `data.null` into the null fields of the table at `index`, if whoever asks reads them so. To
/// be called before the table gets a metatable of the recipe.
void keep_null_fields(lua_State* L, int index);

/// Prepares a new Lua for them. Called once, by State.
void register_nulls(lua_State* L);

}  // namespace runbook::lua
