#pragma once
// Tells a misspelled kind in the manifests of a delete from one whose definition is already gone.

#include <optional>

#include "modules/tool.h"

namespace runbook::kubectl {

/// Returns the deletion without the objects whose kind is gone, or nullopt if none is left, and
/// ends the checks of its objects. Throws Error(kubernetes_type_unknown) for an unknown kind whose
/// API group exists, unless the manifests define it.
Task<std::optional<tool::Command>> prepare_deletion(Call& call, tool::Command deletion);

}  // namespace runbook::kubectl
