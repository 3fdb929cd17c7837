#pragma once
// Tells the session's InputTracker which files a call reads, and whether it has a side effect.

#include <memory>

#include "engine/lua/calls/primitive.h"
#include "engine/step/session.h"

struct lua_State;

namespace runbook::lua {

/// Marks the start or end of a `setup` outside steps that the recipe has defined, and not a module.
void set_in_recipe_setup(lua_State* L, bool is_inside);
bool is_in_recipe_setup(lua_State* L);

/// Must see every call of a primitive before it is made or replayed, including those in Lua.
void track_inputs(lua_State* L, Session& session, const Scope& scope, const Primitive& primitive,
                  const Json& options);

/// Records that the calling code has read a variable that the recipe's env files decide.
void track_env_files(lua_State* L, Session& session, const Scope& scope);

/// Returns the step for which the reads of this call's command count; null if they count for none.
/// A module's command has begin_tool_reads() instead. So has one with `keep`, which reads
/// credentials.
const StepState* observed_step(const Session& session, const Scope* scope, Call& call);
/// Returns those reads. Of a module's Git command, only whether it has opened HEAD counts. A plain
/// Git command that exports nothing has not used HEAD, and has files only if it declares `reads`.
CommandReads counted_reads(const Scope& scope, Call& call, CommandReads reads);
/// Records the inherited variables that the `.sh` files among a command's reads expand.
void track_variables_of_scripts(Session& session, const Scope& scope, Call& call,
                                const CommandReads& reads);

/// Observes a module's call that has a side effect and may run a tool, or a command with `keep`.
/// Returns null if its reads do not count.
std::shared_ptr<CommandReads> begin_tool_reads(Session& session, const Scope& scope,
                                               const Primitive& primitive, Call& call);
/// Adds the tracked files that the tool has read. Others are often its credentials or its state.
Task<void> end_tool_reads(Session& session, const Scope& scope, Host& host,
                          std::shared_ptr<CommandReads> observed);

/// Returns `work`, which makes the call. If that is a command in the recipe's `setup`, it collects
/// the tracked files that the command reads. Others are often credentials or live data.
Task<Json> with_setup_reads(lua_State* L, Session& session, const Scope& scope, Call& call,
                            Task<Json> work);
/// Records those files when the outermost `setup` returns `result`.
void end_setup_reads(lua_State* L, Session& session, const Json& result);

}  // namespace runbook::lua
