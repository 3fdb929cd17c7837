#pragma once
// The result of a command in Lua. Its field `text` is stdout without the last newline, like `$(…)`
// in a shell. It is computed on access, and so neither recorded nor listed.
//
// If a stream is incomplete, or a view needs to know of the use of stdout, the result is *watched*:
// the streams and the flags are moved out of the table, so that __index sees which of them the
// recipe reads. Reading an incomplete stream fails, unless the recipe has tested the result's flag.

struct lua_State;

namespace runbook::lua {

/// The `stdout_state` of an interactive command. watch_output() removes it from the result.
inline constexpr const char* kUncaptured = "uncaptured";

/// Makes reading an incomplete stream an error, except while `*is_suspended` is true. The flag must
/// live until it is replaced. Null turns the check off.
void check_output_reads(lua_State* L, bool* is_suspended);
bool are_output_reads_checked(lua_State* L);

/// Watches the command result at `index` if one of its streams is incomplete.
void watch_output(lua_State* L, int index);
/// Throws Error(output_incomplete) if the value at `index` is a command result with a truncated or
/// replaced stream, unless the recipe has tested that flag.
void require_complete_streams(lua_State* L, int index);
/// Puts all fields back into the table at `index`, for raw access. Returns whether it was watched.
bool unwatch_output(lua_State* L, int index);
/// Watches the value at `index`, and sets `*is_used` when its stdout is read or it is unwatched.
/// Returns false if it is not a command result, or `is_used` is null.
bool flag_stdout_use(lua_State* L, int index, bool* is_used);
/// Detaches that flag from the value at `index`, and returns it; null if it has none.
bool* take_stdout_flag(lua_State* L, int index);

/// Prepares a new Lua for command results. Called once, by State.
void register_output(lua_State* L);

}  // namespace runbook::lua
