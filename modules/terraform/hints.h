#pragma once
// Improves a diagnosed error with facts that only the call has: its variables, its directory and
// the plans of its run.

#include "engine/module/module.h"

namespace runbook::terraform {

/// Rewrites the message and the hint where the call explains the error, and replaces kTyped.
void refine_error(Call& call, Error& error);

}  // namespace runbook::terraform
