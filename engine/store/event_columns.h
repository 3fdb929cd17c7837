#pragma once
// Reads an event from a row of either database.

#include <cstdint>

#include "engine/store/store.h"

namespace runbook {

/// Reads the columns 1 to 7: time, type, state, kind, attempt, body and link.
template <typename Row>
void read_event_numbers(const Row& row, StoredEvent& event) {
  event.time = row.integer(1);
  event.type = static_cast<int>(row.integer(2));
  event.state = static_cast<int>(row.integer(3));
  event.kind = static_cast<int>(row.integer(4));
  event.attempt = static_cast<std::uint32_t>(row.integer(5));
  event.body = row.integer(6);
  event.link = row.integer(7);
}

}  // namespace runbook
