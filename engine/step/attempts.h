#pragma once
// Executes the attempts of a step that steps.h has decided to run.

#include <string>

#include "engine/step/session.h"

namespace runbook {

/// Runs the body until an attempt ends the step, or only another session can continue it. Returns
/// the result as it is recorded, and throws as run_step() does.
Task<RawJson> run_attempts(Session& session, const Scope& outer, const std::string& path,
                           const StepSpec& spec, const Body& body);

}  // namespace runbook
