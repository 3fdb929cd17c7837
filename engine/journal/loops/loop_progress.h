#pragma once
// How far the loops of a run have got, according to its journal.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

struct LoopProgress {
  std::size_t total = 0;  ///< 0 if the journal does not have it
  std::size_t started = 0, done = 0, failed = 0;

  /// Returns "3 of 120 items done, 1 failed, 116 left".
  std::string text() const;
};
using LoopsByPath = std::map<std::string_view, LoopProgress>;

/// Visits every step. The paths refer to `state`.
LoopsByPath loop_progress(const RunState& state);
/// Returns "PATH: TEXT" for each loop around the step that has items yet to start, outermost first.
std::vector<std::string> remaining_item_lines(const LoopsByPath& loops, std::string_view step);

}  // namespace runbook
