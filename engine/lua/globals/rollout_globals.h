#pragma once
// The options of each() for rolling changes: batches, canary, max_failures, check and limit.

#include <map>
#include <memory>
#include <vector>

#include "engine/lua/globals/globals.h"
#include "engine/step/loops/fan_out.h"

namespace runbook::lua {

std::vector<HostFunction> rollout_functions();

/// The items of a rolling change as Lua has them, and their tolerated failures so far.
struct RolloutItems {
  Ref keys, values;                        ///< lists
  std::map<std::size_t, Error> tolerated;  ///< by index, from 0
};

/// Reads { batches, canary, max_failures, check } at `index`. Throws Error(option_invalid).
Rollout read_rollout(Globals& globals, lua_State* L, int index,
                     const std::shared_ptr<RolloutItems>& items);

/// Pushes a table of the tolerated errors by key.
void push_tolerated(lua_State* L, const RolloutItems& items);

}  // namespace runbook::lua
