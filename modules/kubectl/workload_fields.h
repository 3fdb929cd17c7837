#pragma once
// Records what a change does to a workload besides its pod template, which Kubernetes keeps itself.
//
// *Fields* map JSON pointers to values: those of the spec, the labels, and the digests of the
// annotations, which may hold secrets. Those of the last applied manifest are below kAppliedField.

#include <string>
#include <vector>

#include "engine/base/json.h"
#include "modules/rollback_rule.h"

namespace runbook::kubectl {

/// Its own value is true if the workload has a last applied manifest.
inline constexpr const char* kAppliedField = "/applied";

/// Returns the manifest in the last-applied-configuration annotation, or null.
Json last_applied_manifest(const Json& workload);
/// Returns the digest that stands for an annotation's value.
std::string annotation_digest(const Json& value);
/// Returns whether the pointer names an annotation.
bool is_annotation_field(const std::string& pointer);

Json workload_fields(const Json& workload);

/// Replaces the fields that an open change has found by those that differ in `workload`. Returns
/// whether the workload itself has such a field.
bool close_fields(tool::RunChange& change, const Json& workload);

/// Closes the fields of the open changes, and those changes that have altered nothing else.
void close_interrupted_changes(std::vector<tool::RunChange>& changes, const Json& workload,
                               const tool::ObjectRevision& live);

/// Returns the fields that undo the changes in the state `reverting`; null removes a field. It
/// omits those that someone else has set since.
Json reverted_fields(const std::vector<tool::RunChange>& changes, const Json& workload);

/// Returns the fields that give the workload these annotations of a ReplicaSet instead of its own.
Json annotation_fields(const Json& annotations, const Json& workload);

}  // namespace runbook::kubectl
