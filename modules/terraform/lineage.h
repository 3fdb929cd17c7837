#pragma once
// Records which states a run has seen. The environment can select a backend without a trace in the
// data directory, so only its lineage identifies a state.

#include <string>

#include "engine/module/module.h"

namespace runbook::terraform {

/// Records `state`, the result of read_state(), as the one that the run now uses.
Task<void> record_lineage(Call& call, const Json& state);
/// Reads the state, and records it. A failure to read it is only logged. REQUIRES: init has run.
Task<void> update_lineage(Call& call);
bool has_recorded_lineage(Call& call);

/// Describes how the state differs from the recorded one; empty if it does not. Without a record,
/// calls update_lineage(). REQUIRES: init has run.
Task<std::string> lineage_difference(Call& call);

/// Throws Error(terraform_workspace) if the backend has no state, although the run has seen one for
/// this directory and workspace.
/// REQUIRES: a migration has just succeeded.
Task<void> require_migrated_state(Call& call);

}  // namespace runbook::terraform
