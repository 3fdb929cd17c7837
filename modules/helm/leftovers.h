#pragma once
// Finds the objects that an uninstall left behind. Helm removes a release's records even if its
// objects were not deleted in time or a post-delete hook failed, so the missing records do not
// prove that the uninstall completed.

#include "engine/module/module.h"

namespace runbook::helm {

/// Returns { objects, hooks } for the intent of an uninstall: references to the objects that helm
/// will delete, and to its post-delete hooks. Logs a warning and returns empty lists if the
/// record's manifest cannot be parsed.
Json uninstall_inventory(Call& call, const Json& record);

/// Returns the objects of the inventory that still exist and belong to the release, such as
/// "ConfigMap/settings". Returns none if the call does not wait. Throws the errors of kubectl.
Task<std::vector<std::string>> remaining_objects(Call& call, Json inventory);

/// Returns the post-delete Jobs and Pods of the inventory that exist and have not succeeded. Throws
/// the errors of kubectl.
Task<std::vector<std::string>> unfinished_hooks(Call& call, Json inventory);

/// Returns the error for remaining objects: transient, effect none. REQUIRES: at least one.
Error remaining_error(const Call& call, const std::vector<std::string>& remaining);

}  // namespace runbook::helm
