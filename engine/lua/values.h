#pragma once
// Turns Lua values into JSON and back, so that a result is the same in the session that made it and
// in one that reads it from the journal.
//
//   Lua                                  JSON
//   nil, null sentinel                   null  (nil only at the top: a table has no nil fields)
//   whole number up to 2^53              integer
//   other finite number                  float (beyond 2^53 too: it comes back as the same number)
//   integer beyond 2^53                ← its digits as a string
//   string, valid UTF-8                  string
//   table with keys 1…n, array marker    array
//   table with string keys, {}           object
//   bigint                               {"$bigint": "digits"} stored, "digits" plain
// Everything else is Error(value_not_data), which names the field: "result.nodes[3].name is a
// function".

#include <string>
#include <string_view>

#include "engine/base/json.h"
#include "engine/lua/markers.h"

struct lua_State;

namespace runbook::lua {

/// `stored` is the journal's form: {"$bigint": …} and {"$secret": …} are tags, and a key of the
/// recipe that begins with `$` is written `$$`. `plain` is what other programs send and get: no
/// tags, keys as they are, a bigint as its digits.
enum class Form { stored, plain };

/// Pushes the value, null itself as `data.null`. Throws as push_text() if too deep or badly tagged.
void push(lua_State* L, const Json& value, Form form = Form::stored);
/// Pushes the value that a JSON text holds, likewise. If it is no JSON, throws
/// Error(journal_corrupt), for Form::plain Error(json_invalid), and leaves nothing on the stack.
void push_text(lua_State* L, std::string_view json, Form form = Form::stored);
/// Returns the value at `index`. Throws Error(value_not_data), which calls it `what`: "result";
/// also for more than 64 levels. The caller checks its size.
Json to_json(lua_State* L, int index, std::string_view what, Form form = Form::stored);
/// Returns the stored form likewise, but keeps the unknown values of a dry run (unknown.h), for
/// which to_json() throws Error(unknown_in_plan). For values that are only handed on.
Json to_json_keeping_unknown(lua_State* L, int index, std::string_view what);

/// Returns the stored form of a plain value.
Json escape_keys(Json plain);
/// Returns the plain form of a stored value. REQUIRES: it has no tags.
Json unescape_keys(Json stored);

/// 2^53: up to here each whole number has a number of its own in Lua.
inline constexpr double kLargestWhole = 9007199254740992.0;

/// Returns the string at `index`, or the digits of a number, which becomes a string where it lies
/// (so not for a key of lua_next); empty for anything else.
std::string text_at(lua_State* L, int index);

/// Returns what the value is, for messages: "nil", "a number", "a function".
std::string_view kind_of(lua_State* L, int index);
/// Throws Error(option_invalid) if the argument is no function. `what` names who needs it.
void require_function(lua_State* L, int index, std::string_view what);

}  // namespace runbook::lua
