#pragma once
// Reads objects as kubectl prints them: their names, and which pods are theirs. Asks nobody.

#include "engine/base/json.h"

namespace runbook::kubectl {

/// Returns the labels of the pods that the object itself keeps, or reaches as a service, as
/// --selector takes them; empty if it has none.
std::string pod_selector_of(const Json& object);

/// Returns a list of the pods in `found`; of a deployment only those of its newest replica set, or
/// all if that is not there. REQUIRES: `found` is a list of what pod_selector_of() selects, for a
/// deployment with its replica sets.
Json newest_pods(const Json& object, const Json& found);

/// Returns the statuses of a pod's containers, init containers first.
std::vector<Json> container_statuses(const Json& pod);
/// Returns the `terminated` state of a container or of its previous instance, or null.
Json last_termination(const Json& status);

/// Returns whether the object belongs to the one with this uid.
bool is_owned_by(const Json& object, const std::string& uid);
/// Where a deployment and its replica sets have the number of their revision.
inline constexpr const char* kRevisionAnnotation =
    "/metadata/annotations/deployment.kubernetes.io~1revision";

/// Returns the kind as `kubectl --output=name` says it: "deployment.apps".
std::string kind_name_of(const Json& object);
/// Returns { kind, namespace, name }: the kind as kind_name_of() says it, and no namespace if the
/// object is in none.
Json identity_of(const Json& object);

/// Returns the part of the object that the JSON pointer names, or null if there is none.
Json at_path(const Json& object, const char* pointer);
/// Returns the text there, or an empty string if there is none.
std::string text_at(const Json& object, const char* pointer);
/// Returns the whole number there, or `fallback` if there is none.
std::int64_t number_at(const Json& object, const char* pointer, std::int64_t fallback = 0);

}  // namespace runbook::kubectl
