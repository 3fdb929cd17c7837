#pragma once
// Remembers which strings of a decoded table were written without quotes, so that `encode` can
// write them back unchanged (engine/base/verbatim_scalar.h). A copy of the table has no
// such record. Internal to engine/lua.

#include "engine/base/json.h"

struct lua_State;

namespace runbook::lua {

/// Notes the string on top of the stack. Below it are its table and, unless that is a list, its
/// key.
void note_verbatim_field(lua_State* L, bool is_list);
/// Withdraws the note for the key on top of the stack. Below it is its table.
void forget_verbatim_field(lua_State* L);

/// Replaces the unchanged noted strings in `value` with verbatim scalars. REQUIRES: `value` is the
/// plain form of the Lua value at `index`.
void restore_verbatim_fields(lua_State* L, int index, Json& value);

}  // namespace runbook::lua
