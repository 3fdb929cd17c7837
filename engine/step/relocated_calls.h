#pragma once
// Recognises a once call whose arguments differ from a recorded call's only because the project has
// moved. This affects the comparison alone: a call always acts on the arguments that it was given.

#include <cstddef>
#include <string>
#include <unordered_map>
#include <unordered_set>

#include "engine/base/json.h"
#include "engine/journal/locations/run_locations.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct Attempt;
struct CallSpec;

class RelocatedCalls {
 public:
  /// Returns the fingerprint that the journal has for this call; empty if it has none, or if the
  /// run has never moved. Prefers the step's first call that the attempt has not reached yet.
  std::string recorded_fingerprint(const RunState& state, const RunLocations& locations,
                                   const Attempt& attempt, const CallSpec& spec);

 private:
  const std::string& present_fingerprint(const RunLocations& locations, const CallState& call);
  bool is_recorded(const RunState& state, const std::string& print);

  std::unordered_map<Sequence, std::string> present_;  ///< by CallState::begun
  std::unordered_set<std::string> recorded_;  ///< fingerprints of the first `indexed_` calls
  std::size_t indexed_ = 0;
};

}  // namespace runbook
