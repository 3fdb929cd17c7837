#pragma once
// Keeps a new attempt of "delete, apply, wait" from silently running the step's Job a second time.

#include <optional>
#include <vector>

#include "modules/kubectl/connection.h"

namespace runbook::kubectl {

/// Call before a delete. If it would remove a running or completed Job that an earlier attempt of
/// the step created, that is a conflict. Returns nullopt if the command may run. Otherwise returns
/// the Jobs to delete in its place: those of the selection that have failed or cannot start.
Task<std::optional<std::vector<Json>>> guard_created_jobs(Call& call, tool::Command deletion);
/// Call after a delete.
Task<void> note_deletion(Call& call);

/// Call before and after an apply. If the step has deleted objects, they record the Jobs that the
/// apply creates.
Task<void> begin_creating_jobs(Call& call);
Task<void> note_created_jobs(Call& call, tool::Command apply, Json outcomes);

/// Adds the commands that replace a failed Job to the error of a wait for it.
void advise_on_failed_job(const Call& call, const std::string& name, Error& error);

}  // namespace runbook::kubectl
