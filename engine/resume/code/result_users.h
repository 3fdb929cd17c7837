#pragma once
// Lets the answer about a corrected list also repeat the steps that derive values from it.

#include "engine/session/prepared_run.h"

namespace runbook {

/// Records the finished steps without side effects that use the result of an outdated list, except
/// in loops. Otherwise the rerun of the list would stop again for them.
void record_result_users(PreparedRun& run, const RunOptions& options);

}  // namespace runbook
