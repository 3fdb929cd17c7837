#pragma once
// runbook store move: moves the local store to PostgreSQL.

#include "engine/cli/shared/command.h"

namespace runbook {

/// Returns the exit code. Throws Error.
int store_move(Context& context);

}  // namespace runbook
