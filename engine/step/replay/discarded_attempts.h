#pragma once
// Finds the possible rollbacks in interrupted attempts that a rewind or --rerun has discarded.
//
// `rewind` and a submission have no session, and may lack the run's files. So the next session
// examines the trace, with the state that the run had before the rewind.

#include "engine/step/session.h"

namespace runbook {

/// Returns whether the record of an interrupted step was discarded, and it has not started again.
bool has_discarded_attempt(const RunState& state);
/// Call it before a resume's first action.
Task<void> record_rewound_rollbacks(Session& session);

}  // namespace runbook
