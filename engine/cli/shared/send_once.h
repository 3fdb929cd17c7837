#pragma once
// Remembers which notifications about a run were delivered.

#include <functional>
#include <string>

#include "engine/cli/shared/command.h"
#include "engine/store/store.h"

namespace runbook {

/// Calls `send` unless it has returned true for this run and key before, on any host.
void send_once(const Context& context, Store& store, const std::string& run, const std::string& key,
               const std::function<bool()>& send);

}  // namespace runbook
