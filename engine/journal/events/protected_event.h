#pragma once
// Applies ProtectedValues to the parts of an event that hold a recipe's data. A session's state has
// the real values; the store and the observers get placeholders.

#include "engine/base/secrets/protected_values.h"
#include "engine/journal/events/event.h"

namespace runbook {

/// Throws as ProtectedValues::protect() does.
Event protected_event(ProtectedValues& values, Event event);
Event restored_event(const ProtectedValues& values, Event event);

}  // namespace runbook
