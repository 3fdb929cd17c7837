#pragma once
// Tells the operator about an outage of a shared store. With a local store, nothing happens.

#include "engine/io/cancel.h"
#include "engine/session/engine_parts.h"
#include "engine/session/run_reporter.h"

namespace runbook {

/// Reports each time that the lease expires or is renewed again, while the loop runs.
void report_outages(EngineParts& parts, RunReporter& reporter);

/// Called for each stop signal. During an outage the session keeps trying to record its results,
/// because a lost result becomes an unknown outcome. StopLevel::kill gives that up.
void stop_during_outage(EngineParts& parts, RunReporter& reporter, StopLevel level);

}  // namespace runbook
