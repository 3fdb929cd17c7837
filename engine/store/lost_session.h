#pragma once
// The record of a session that did not release its lease in a shared store.

#include <chrono>
#include <cstdint>
#include <string>

#include "engine/store/store.h"

namespace runbook {

/// A lease of a shared store that was never released. Its owner may have left commands running.
struct LostSession {
  /// Where the owner ran. With this_host and this_directory, its engine is known to be dead.
  enum class Place { other_host, this_host, this_directory };

  std::uint64_t token = 0;
  std::string host;
  Place place = Place::other_host;
  Sequence first = 0;  ///< the owner appended the events from `first` to `last`
  Sequence last = 0;
  /// The time left until the owner's reaper has ended all commands, by the database's clock.
  std::chrono::milliseconds remaining{0};
};

}  // namespace runbook
