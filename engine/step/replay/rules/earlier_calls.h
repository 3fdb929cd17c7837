#pragma once
// Derives from a trace the facts that the rules need about each call. Pure.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/step/replay/rules/trace.h"

namespace runbook::replay {

/// Whether a new attempt executes a traced side effect again. The journal decides this.
enum class Finality : std::uint8_t {
  repeated,
  unresolved,     ///< an interrupted once call of a nested step
  finished_call,  ///< a finished once call
  finished_step,  ///< any side effect of a finished nested step
};

/// One call of the step, over all attempts. The pointers lead into the trace.
struct EarlierCall {
  const TracedCall* latest = nullptr;  ///< its latest execution that the recipe saw the end of
  /// The execution of a read or a copy after which a side effect began.
  const TracedCall* acted_on = nullptr;
  bool input_was_changed = false;  ///< the step may have changed the file or key that it read

  const TracedCall* caught = nullptr;  ///< a failure that a finished side effect followed

  // An idempotent call:
  const TracedCall* finished = nullptr;
  const TracedCall* follower = nullptr;  ///< the next side effect that will not be repeated
  bool target_was_changed = false;       ///< by any later call
  bool has_foreign_change = false;  ///< possibly, by other means than the step's fs or state calls
  bool has_final_change = false;    ///< possibly, by a side effect that will not be repeated
  bool precedes_kept_change =
      false;                     ///< its target holds the result of a change that may be skipped
  bool is_reverted = false;      ///< a later attempt changed its target, and ended before this call
  bool precedes_fail = false;    ///< the recipe itself ended its attempt
  bool relies_on_false = false;  ///< the recipe may need `changed` to be false in a new attempt
  /// A finished once call or nested step changed the target last, and nothing in between needs it.
  bool is_superseded = false;
  /// The stamps with which the step left the target and the source; empty if they are not known.
  std::string target_left, source_left;
};

using EarlierCalls = std::map<std::string, EarlierCall>;

/// Returns the step's own calls by key. `finality` has an element for each of `trace.calls`.
EarlierCalls analyze(const Trace& trace, const std::vector<Finality>& finality);

}  // namespace runbook::replay
