#pragma once
// The lock of a recipe, recipe{ lock = }: of all runs that have the same name there, one goes on at
// a time.

#include <exception>
#include <string>

#include "engine/session/engine_parts.h"

namespace runbook {

/// Ends a session whose recipe never said its lock. `report` says why.
struct LockNotFound : std::exception {
  RunReport report;
  explicit LockNotFound(RunReport why) : report(std::move(why)) {}
};

/// Asks a recipe whose lock is a function, before its run is let in: runs it as far as its
/// recipe{}, on a store that is dropped. Returns the name. Throws LockNotFound, and Error as
/// PreparedRun does; `run` may then be moved from. REQUIRES: run.inputs.
std::string ask_recipe_lock(const RunContext& context, const RunOptions& options, OpenedRun& run);

/// Takes the lock for a run that goes on: the recipe may have another one now, and a run of which
/// no step had begun did not keep others out. Throws SessionStop if another run has it; RecordEnds
/// if a run is cancelled that never had its turn.
Task<void> take_recipe_lock(EngineParts& parts, const RunOptions& options, std::string name);

/// Adds the lock of a called recipe to the run's locks. Throws SessionStop if another run has it,
/// and RecordEnds if the session only replays and the run never took it.
Task<void> take_child_lock(EngineParts& parts, const RunOptions& options, std::string name);

}  // namespace runbook
