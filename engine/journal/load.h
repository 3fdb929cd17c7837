#pragma once
// Reads the journal of a run from its store, and appends to one that nobody drives.

#include <string_view>
#include <vector>

#include "engine/base/clock.h"
#include "engine/journal/run_state.h"
#include "engine/store/store.h"

namespace runbook {

class ProtectedValues;

/// Returns the state of a run. Throws Error(run_not_found), Error(journal_corrupt) naming the event
/// that is damaged or missing, and Error(store_unreadable).
RunState read_run_state(Store& store, std::string_view run);

/// Appends events to a run, numbered and with the time of the clock; they are durable when this
/// returns. Throws as load_run(), apply() and Store::append() do, and then appends none of them.
/// REQUIRES: the caller has the run's lock.
void append_directly(Store& store, std::string_view run, Clock& clock,
                     const std::vector<Event>& events);

/// A run as whoever drives it needs it.
struct LoadedRun {
  RunState state;
  Sequence head = 0;  ///< the last event, and the hash of the chain up to it
  Digest head_hash{};
};
/// Reads a run as read_run_state() does. If the caller drives it, nobody else appends, so that an
/// event behind the last one is damage, too; a mere reader leaves such events out. With `values`,
/// the state has the protected values instead of their placeholders.
LoadedRun load_run(Store& store, std::string_view run, bool driving,
                   const ProtectedValues* values = nullptr);

/// Fills in the commit's place in the chain that ends at `head`, and the link of each event.
/// REQUIRES: the events are numbered.
void link_events(Append& append, Sequence head, const Digest& head_hash);

}  // namespace runbook
