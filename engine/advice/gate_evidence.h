#pragma once
// The steps whose output an approver relies on, and whether a rerun has outdated it.

#include <string>

#include "engine/base/advice.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct StaleEvidence {
  std::string warning{};  ///< empty if the output is current
  CommandLine command{};  ///< refreshes the output
};
/// Finds the output for a gate that predates a repeated side effect of an earlier step.
StaleEvidence stale_evidence(const RunState& state, const std::string& run, const StepState& gate);

}  // namespace runbook
