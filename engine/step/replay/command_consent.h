#pragma once
// A failed command runs again only with the consent of an operator or the recipe. A plain resume
// is no consent for a script that has finished some of its commands.

#include <string>

#include "engine/step/session.h"

namespace runbook {

/// Call it before the step's first attempt in a session. Without consent it asks, warns, or throws
/// SessionStop. The step then stays as it is, so the next session makes the same check.
Task<void> require_command_consent(Session& session, const Scope& outer, const StepState& step,
                                   const StepSpec& spec);

}  // namespace runbook
