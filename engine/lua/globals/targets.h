#pragma once
// What a recipe acts on: recorded in the first session, and compared in each later one.

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// Adds a target of the recipe. If the run has none of this name yet, reads and records it. Else a
/// later session compares it before its first action, or now if that is past. Throws as
/// check_target() does, and RecordEnds where it would have to be read in a session that only
/// replays.
Task<void> declare_target(Globals& globals, Scope& scope, Target target);

/// Reads the target again. Throws SessionStop if its `verify` does not accept it, or without one if
/// it is not what the record says; and what these functions of the recipe throw. REQUIRES: it is
/// recorded.
Task<void> check_target(Globals& globals, Target target);

/// Applies the stop `other_state` to a recorded target of a resumed run. Throws SessionStop.
Task<void> confirm_other_state(Globals& globals, const Scope& scope, std::string name,
                               std::string difference);

/// Calls the target's final check, and reports its warning if it returns one. Throws as
/// check_target(). Does nothing if the target is not recorded. REQUIRES: it has a final check.
Task<void> check_target_finally(Globals& globals, Target target);

}  // namespace runbook::lua
