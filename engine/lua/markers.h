#pragma once
// What JSON and Lua do not share: null, the mark of arrays, read-only views. Recipes reach them as
// the module `data`.

#include <functional>

struct lua_State;

namespace runbook::lua {

/// Pushes the null sentinel, `data.null`.
void push_null(lua_State* L);
/// Returns true for the null sentinel and for nil.
bool is_null(lua_State* L, int index);
/// Marks the table at `index` as an array, [] when it is empty. Call fill() first (lazy.h).
void mark_array(lua_State* L, int index);
/// Returns whether the value has that mark.
bool is_array(lua_State* L, int index);

/// Pushes a read-only view of the table at `index`. It can be read, listed and turned into JSON; an
/// assignment is an error that names `what` and the field.
void push_read_only(lua_State* L, int index, const char* what);
/// Receives the string key that is read from a view, or null if the whole table is used.
using ViewObserver = std::function<void(const char* key)>;
/// Reports each use of the view at `index`. The view owns the observer, which must not call Lua.
void observe_view(lua_State* L, int index, ViewObserver observer);
/// Pushes the table that the one at `index` is a view of. Returns false, and pushes nothing, if it
/// is none.
bool push_viewed(lua_State* L, int index);

/// Pushes what `require "data"` gives: null, array(t), is_null(v), is_array(t).
void push_data_module(lua_State* L);

}  // namespace runbook::lua
