#pragma once
// What a recipe acts on: recorded in the first session, and compared in each later one.

#include "engine/lua/globals/globals.h"

namespace runbook::lua {

/// Adds a target of the recipe. If the run has none of this name yet, reads and records it. Else a
/// later session compares it before its first action, or now if that is past. Throws as
/// check_target() does, and RecordEnds where it would have to be read in a session that only
/// replays. A dry run records nothing if its skipped changes may start the target's server.
Task<void> declare_target(Globals& globals, Scope& scope, Target target);

/// Reads the target again. Throws SessionStop if its `verify` does not accept it, or without one if
/// it is not what the record says; and what these functions of the recipe throw. REQUIRES: it is
/// recorded.
Task<void> check_target(Globals& globals, Target target);

/// Applies the stop `other_state` to a recorded target of a resumed run. Throws SessionStop.
Task<void> confirm_other_state(Globals& globals, const Scope& scope, std::string name,
                               std::string difference);

/// Returns whether this session's --may-change names the target.
bool is_excused_target(const Globals& globals, const std::string& name);

/// Throws the SessionStop for a target that cannot be checked at the end of the run.
[[noreturn]] void stop_for_unchecked_target(const Globals& globals, const std::string& name,
                                            const std::string& reason);

/// Calls the target's final check, and reports its warning if it returns one. Throws as
/// check_target(), and if the result is unknown. That is only a warning for an excused target, and
/// for one on this machine if the run `may_have_stopped_it`. Does nothing if the target is not
/// recorded. REQUIRES: it has a final check.
Task<void> check_target_finally(Globals& globals, Target target, bool may_have_stopped_it);

}  // namespace runbook::lua
