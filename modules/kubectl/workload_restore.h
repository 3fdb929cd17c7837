#pragma once
// Builds the JSON patches of a rollback. Unlike kubectl rollout undo, they keep the last applied
// manifest and the field managers consistent, so that the next apply has the right result.

#include <string>
#include <vector>

#include "engine/base/json.h"
#include "modules/kubectl/revisions.h"

namespace runbook::kubectl {

/// Removes the annotations whose values `target` does not have from the `fields` (see
/// workload_fields.h), and returns their names.
std::vector<std::string> drop_lost_annotations(Json& fields, const Revision& target);

/// Returns the operations that give the workload the template of `target`, and the `fields`. There
/// are none if it has them already.
Json restore_operations(const Json& workload, const Revision& target, const Json& fields);

/// Returns the field manager for those operations. `applier` is that of the reverted apply, or
/// empty. REQUIRES: the workload has its managedFields, as for the next function.
std::string restoring_manager(const Json& workload, const std::string& applier);

/// Returns the operations that pass the restored fields to the manager of server-side apply, which
/// no patch can act as. There are none if nothing is left to pass.
Json handover_operations(const Json& workload, const std::string& applier);

}  // namespace runbook::kubectl
