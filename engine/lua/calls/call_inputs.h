#pragma once
// Tells the session's InputTracker which files a call reads, and whether it has a side effect.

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

/// Returns the step for which the reads of this call's command count; null if they count for none.
/// A module declares its inputs instead, and a command with `keep` reads credentials.
const StepState* observed_step(const Session& session, const Scope* scope, Call& call);
/// Returns those reads. Of a module's Git command, only whether it has opened HEAD counts.
CommandReads counted_reads(const Scope& scope, CommandReads reads);

}  // namespace runbook::lua
