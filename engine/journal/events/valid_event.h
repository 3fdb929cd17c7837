#pragma once
// The one place where text from outside becomes valid before it is recorded.

#include "engine/journal/events/event.h"

namespace runbook {

/// Returns encode(event). Bytes that are not UTF-8 are no error, but become U+FFFD, in `event` too.
StoredEvent encode_valid(Event& event);

}  // namespace runbook
