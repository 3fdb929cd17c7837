#pragma once
// runbook store init: sets up the database of a shared store, or replaces a project's lost key.

#include "engine/cli/shared/command.h"

namespace runbook {

/// Returns the exit code. Throws Error.
int store_init(Context& context);

}  // namespace runbook
