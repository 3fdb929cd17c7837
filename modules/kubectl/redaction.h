#pragma once
// Takes the secrets out of objects: the data of Secrets, the values of ConfigMaps whose keys name
// credentials, and both in the copy that kubectl apply keeps in an annotation.

#include "engine/base/json.h"
#include "engine/base/secrets/mask.h"

namespace runbook::kubectl {

inline constexpr const char* kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/// The hint of Error(mask_in_input).
inline constexpr std::string_view kMaskHint =
    "kubectl.get and kubectl.list redact credentials. Change single fields with kubectl.patch, or "
    "read the real values with keep = { password = \"/data/password\" }";

/// Returns whether a key of a ConfigMap names a credential: node-password, apicredentials, tls.key.
bool is_credential(std::string_view key);

/// Returns an object, or each of an array of objects, without its secrets. Does not look into an
/// object of kind List: give its `items`.
Json redacted(Json object);

/// Does the same, but leaves the values at the pointers in `keep`, { name = "/data/key" }, where
/// `*` is every element and `-` the last of a list: the adapter makes them secrets of the run.
/// Those of Secrets are decoded. A pointer to nothing is no error. Throws
/// Error(Code::secret_missing) if the value of a Secret is no text.
Json redacted_but(const Json& object, const Json& keep);

}  // namespace runbook::kubectl
