#pragma once
// Rejects a decision that was based on an outdated view of a run (--if-head). `seen` is the last
// event that the operator saw; 0 disables the check. Both functions throw Error(run_changed).

#include <string>

#include "engine/store/store.h"

namespace runbook {

/// `latest` is the last event that matters for the decision.
void require_seen(const std::string& run, Sequence seen, Sequence latest);
/// Requires that the journal ends at `seen`. The check is atomic if the caller has the run's lock.
void require_head(Store& store, const std::string& run, Sequence seen);

}  // namespace runbook
