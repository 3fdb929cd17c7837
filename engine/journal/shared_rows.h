#pragma once
// The rows that runs share (project state, open intents, nonces) have no hashes. They are copies of
// events, so damage shows when they are compared with the journal.

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns whether the entry records the removal of its key.
inline bool is_removed(const StateEntry& entry) {
  return entry.value == "null";
}

/// Compares values of the project's state with the events that wrote them. It remembers the events
/// of each run that it has read.
class StateCheck {
 public:
  /// Throws Error(journal_corrupt) if the entry's run never put this value under this key.
  void check(Store& store, const StateEntry& entry);

 private:
  struct Puts {
    Sequence read_to = 0;
    std::set<std::pair<std::string, std::string>> all;  ///< key and value
    std::map<std::string, std::string> newest;          ///< by key
  };
  std::map<std::string, Puts> by_run_;
};

/// Returns a description of each shared row that is missing or differs from the run's state.
std::vector<std::string> damaged_rows(Store& store, const std::string& run, const RunState& state);

}  // namespace runbook
