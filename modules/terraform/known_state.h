#pragma once
// Keeps a run from continuing in another working directory without the state that it has seen or
// written. Terraform would create every resource again, so --accept-files and --rerun do not waive
// this check. Each workspace has a record in RUN/files/terraform/state-HASH.json.

#include <string>

#include "engine/module/module.h"

namespace runbook::terraform {

/// Verifies that this working directory has the state that the run last knew, or a newer one, and
/// updates the record. Throws Error: terraform_workspace if a local state is missing or older;
/// terraform_state_unsaved if an errored.tfstate was left behind. REQUIRES: init has run.
Task<void> require_known_state(Call& call);

/// Throws Error(workspace_ephemeral) if the state is local, and this cluster job cannot keep it.
/// REQUIRES: make_ready().
void require_durable_state(Call& call);

/// Marks the state as being written, until end_state_change(). `plan` is the ID of the plan that
/// is applied, if any. Throws as write_file_atomically(). REQUIRES: make_ready().
void begin_state_change(Call& call, const std::string& plan = {});

/// Records the state files after a command that may have written them, also in the journal
/// (Call::record_file). Throws as write_file_atomically(). REQUIRES: make_ready().
Task<void> end_state_change(Call& call);

}  // namespace runbook::terraform
