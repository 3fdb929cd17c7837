#pragma once
// What a probe in Lua returns: outcome.done(…), failed, not_done, in_progress, cannot_tell.

#include "engine/base/json.h"
#include "engine/step/effect.h"

namespace runbook::lua {

/// Returns the outcome. Throws Error(option_invalid) if `found` is none of these.
Outcome read_outcome(const Json& found);

}  // namespace runbook::lua
