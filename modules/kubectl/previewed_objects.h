#pragma once
// Tells a plan which objects a preview of kubectl or helm concerns
// (engine/module/planned_objects.h).

#include "engine/module/module.h"

namespace runbook::kubectl {

/// Names a Kubernetes object.
void name_object(Call& call, const Json& object);
/// Names the object of one entry of outcomes_of().
void name_outcome(Call& call, const Json& outcome);
/// Does the same for a deletion. That of a Namespace or CRD also concerns the objects in it.
void name_deletion(Call& call, const Json& outcome);

/// Returns whether the cluster rejected a request because of an object's present state: an
/// immutable field, or one that has another manager.
bool is_rejected_by_object(const Error& error);
/// Throws the error of a dry run. REQUIRES: the call's objects are named.
[[noreturn]] void throw_rejection(Call& call, const Error& error);

}  // namespace runbook::kubectl
