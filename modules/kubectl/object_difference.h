#pragma once
// Compares two versions of an object, for plans and for kubectl.diff.

#include <functional>
#include <optional>
#include <string>

#include "engine/module/module.h"

namespace runbook::kubectl {

inline constexpr const char* kOnlyLastAppliedChanges =
    ": only the last-applied-configuration annotation changes";

/// Returns both versions as YAML for masked_diff(), or nullopt if they differ only in fields that
/// the cluster maintains. The two texts are equal if only the last-applied annotation differs. Null
/// means that the object does not exist. `hide` replaces the secret values of an object; the
/// session's secrets are always masked.
std::optional<Difference> object_difference(const std::string& name, const Json& before,
                                            const Json& after,
                                            const std::function<Json(Json)>& hide);

/// Masks the session's secrets before strings are split or escaped, which would disguise them.
Json without_run_secrets(Json value);

}  // namespace runbook::kubectl
