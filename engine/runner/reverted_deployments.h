#pragma once
// Reads back the deployments that a resume keeps, and finds those that were reverted.

#include <vector>

#include "engine/session/engine_parts.h"
#include "engine/step/replay/finished_work.h"

namespace runbook {

/// Adds a finding for each deployment that is not as the run left it. Prints a note for one that
/// cannot be read.
Task<void> find_reverted_deployments(EngineParts& parts, std::vector<OutdatedWork>& findings);

}  // namespace runbook
