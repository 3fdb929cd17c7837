#pragma once
// Shared by the previews of kubectl and helm: server-side dry runs, and diffs between objects.

#include <map>

#include "modules/kubectl/connection.h"
#include "modules/kubectl/redaction.h"

namespace runbook::kubectl {

/// Objects by full_name_of().
using ObjectsByName = std::map<std::string, Json>;

/// Returns the command kubectl WORDS for the same manifests as `source`.
tool::Command with_manifests_of(Call& call, const tool::Command& source,
                                const std::vector<std::string>& words);

/// Returns "deployment.apps/web in shop", or "namespace/shop" for a cluster-scoped object.
std::string full_name_of(const Json& object);

/// Returns the command with --dry-run=server. Its output is not logged.
tool::Command on_server_only(tool::Command command);

/// Runs the command with --output=json, and returns the objects that it prints. Throws the errors
/// of read_json().
Task<ObjectsByName> read_objects(Call& call, tool::Command command);

/// Appends a line to the preview's note.
void add_note(Preview& preview, const std::string& line);

/// If two versions of an object differ, makes the preview a change and adds their difference. Null
/// means that the object does not exist. Fields that the cluster maintains are ignored. `hide`
/// removes the secrets of an object; the run's own secrets are always removed. Calls name_object().
void add_difference(Call& call, const std::string& name, const Json& before, const Json& after,
                    Preview& preview, const std::function<Json(Json)>& hide = redacted);

/// Previews a `kubectl apply` command. The result is that of outcomes_of(); it is missing only if
/// the manifests depend on a Namespace or CRD that they create. Throws what the command would.
Task<Preview> preview_manifests(Call& call, tool::Command apply);

/// Returns the preview, or unknown if the cluster does not permit it.
Task<Preview> unknown_if_denied(Task<Preview> preview);

/// Wraps a Function::preview in unknown_if_denied().
template <Task<Preview> (*Predict)(Call&)>
Task<Preview> if_permitted(Call& call) {
  return unknown_if_denied(Predict(call));
}

}  // namespace runbook::kubectl
