#pragma once
// The results of json.decode and fs.csv, which go from their text to Lua without a Json tree.

#include "engine/base/secrets/secret.h"
#include "engine/lua/calls/primitive.h"
#include "engine/lua/scheduler.h"

struct lua_State;

namespace runbook::lua {

/// Pushes the result if the call is json.decode of valid text without secrets. Otherwise returns
/// false: Function::compute explains errors, and handles secrets. Throws Error(out_of_memory).
bool push_decoded_json(lua_State* L, const SecretVault& vault, const Primitive& primitive,
                       const Json& options);

/// If the result is packed (engine/base/formats/packed_rows.h), builds its rows, and returns the
/// function that pushes them. `main` is State::main(). Throws Error(out_of_memory).
Scheduler::Push take_packed_rows(lua_State* main, const Primitive& primitive, Json& result);

}  // namespace runbook::lua
