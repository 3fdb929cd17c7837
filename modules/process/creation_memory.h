#pragma once
// Remembers the `creates` paths of the idempotent commands that a run has executed, so that a
// rewind or --rerun repeats those commands. For a once call, Call::was_begun_before() covers that
// case.

#include <string>

#include "engine/module/module.h"

namespace runbook::command {

/// Returns whether this run has created the call's path, and the step's record of it is discarded.
/// `key` identifies the path.
bool is_creation_discarded(Call& call, const std::string& key);
/// Call it after a command with `creates` has succeeded or was skipped.
Task<void> remember_creation(Call& call, std::string key, bool was_executed);

}  // namespace runbook::command
