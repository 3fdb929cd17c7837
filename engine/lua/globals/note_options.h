#pragma once
// The options `opens` and `closes` of note(); see engine/journal/waits/open_requests.h.

#include <string>

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// Returns whether the argument is a table with `opens` or `closes`. note() ignores any other.
bool has_note_options(lua_State* L, int index);

/// Opens or closes the request. Returns false if that changes nothing, so that the note can be
/// omitted. `text` has its secrets concealed. Throws Error(option_invalid | wrong_place).
bool apply_note_options(Globals& globals, const Json& options, const std::string& text);

}  // namespace runbook::lua
