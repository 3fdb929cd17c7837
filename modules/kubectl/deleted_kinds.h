#pragma once
// Lets a delete of manifests succeed when the CustomResourceDefinitions of some objects are gone.

#include <string>

#include "modules/tool.h"

namespace runbook::kubectl {

/// Runs a delete, and returns its stdout. An object of a manifest counts as deleted if the cluster
/// serves its custom kind in no version. Throws as run().
Task<std::string> run_deletion(Call& call, tool::Command deletion);

}  // namespace runbook::kubectl
