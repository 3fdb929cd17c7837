#pragma once
// Events as a row of runbook.event_batch.

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "engine/base/state_keys.h"
#include "engine/store/postgres/values.h"
#include "engine/store/store.h"

namespace runbook::postgres {

inline constexpr std::size_t kNumbersPerEvent = 8;

/// Returns the event's part of the column `numbers`.
std::array<std::int64_t, kNumbersPerEvent> event_numbers(const StoredEvent& event);

struct EventBatch {
  /// Encrypts the signed bytes in the events.
  EventBatch(const Append& append, const StateKeys& keys);

  Array numbers = Array::of_integers();
  Array steps = Array::of_bytes();
  Array payloads = Array::of_bytes();

 private:
  void add(const StoredEvent& event);
};

/// Reads a row whose first columns are numbers, steps and payloads. Does not decrypt. Throws
/// Error(journal_corrupt) if their lengths disagree.
std::vector<StoredEvent> read_event_batch(const Result& row);

}  // namespace runbook::postgres
