#pragma once
// Reads back the deployments that a resume keeps, and finds those that were reverted.

#include <vector>

#include "engine/session/engine_parts.h"
#include "engine/step/replay/finished_work.h"

namespace runbook {

/// Adds a finding for each deployment that is not as the run left it. Throws SessionStop for one
/// that cannot be read, unless --reuse names its step, or `is_excused`.
Task<void> find_reverted_deployments(EngineParts& parts, bool is_excused,
                                     std::vector<OutdatedWork>& findings);

}  // namespace runbook
