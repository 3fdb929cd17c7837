#pragma once
// runbook store rekey: re-encrypts a shared store's data, and retires the keys that nothing needs.

#include "engine/cli/shared/command.h"

namespace runbook {

int store_rekey(Context& context);

}  // namespace runbook
