#pragma once
// Finds the environment variables that select a system and have changed since the last session.

#include <vector>

#include "engine/resume/finding.h"
#include "engine/session/context/differences.h"
#include "engine/session/engine_parts.h"

namespace runbook {

/// Returns the differences that need a decision.
std::vector<ContextDifference> changed_variables(const Session& session, const RunOptions& options,
                                                 std::vector<ContextDifference> differences);

/// Call it before the session is recorded, so that the session after a stop is compared with the
/// same values.
Task<ResumeFinding> check_variables(EngineParts& parts, const RunOptions& options,
                                    std::vector<ContextDifference> differences);

}  // namespace runbook
