#pragma once
// --limit and --retry-failed: the options of a session that concern the items of its loops.

#include "engine/session/engine_parts.h"

namespace runbook {

/// Throws Error(limit_unmatched) if --limit is given, and the recipe certainly has no loop that
/// opts in. Without this check it would change all items first, and fail only at its end.
void check_limit_applies(const RunOptions& options, const ModuleList& modules);

/// Throws Error(parameters_changed) if --limit differs from the pattern of a run that is resumed.
/// A pattern that has not matched any item may be corrected.
void check_limit_unchanged(const RunOptions& options, const RunState& state);

/// Makes the tolerated items run again, and reopens the finished steps around them. The finished
/// calls of all these steps are kept.
void record_retries(Journal& journal);

/// Called when the recipe has returned. Throws Error(limit_unmatched) if the run's pattern never
/// matched, and Error(items_tolerated) if failed items remain.
void check_items_done(const EngineParts& parts);

}  // namespace runbook
