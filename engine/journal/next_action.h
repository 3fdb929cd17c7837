#pragma once
// Decides what becomes of a step or a once call that the recipe asks for: it is replayed, run,
// examined or refused. The decision is a pure function of the run's state.

#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <variant>
#include <vector>

#include "engine/base/error.h"
#include "engine/journal/requested_paths.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// A step that the recipe asks for. Its texts must outlive it.
struct StepRequest {
  std::string_view path;
  Kind kind = Kind::step;
  std::int64_t body = 0;          ///< 0 = no hash
  std::string_view site;          ///< "file:line"
  std::string_view renamed_from;  ///< as written: the old name in the same scope, or a whole path
};

/// Returns the paths that `renamed_from` may mean: a name in the same scope, or a whole path.
std::vector<std::string> old_paths(const StepRequest& request);

/// What this session knows beyond the journal.
struct SessionView {
  RequestedPaths requested;  ///< so far in this session; the items of an each all at once
  PathSet scopes;            ///< each group, each and parallel that was asked for
  PathSet lists;             ///< of these each and parallel
  PathSet changed;           ///< requested steps whose function is not what it was
  bool has_requested(const RunState& state, std::string_view path) const {
    return requested.contains(state.find_step(path), path);
  }
};

/// The step has ended: its recorded result is returned, or its recorded error raised.
struct Replay {
  const StepState* step;
};
/// The step was called `from` before: this path gets what that has, and is then decided anew.
struct Adopt {
  const StepState* from;
};
/// An attempt begins. `body_changed`: the one before it had another function.
struct Execute {
  std::uint32_t attempt = 1;
  bool body_changed = false;
};
/// These calls have no recorded end: each is examined, and then the step is decided anew.
struct Examine {
  std::vector<Sequence> calls;
};
/// The step lies in a group, each or parallel that failed, and the recipe went on: it is not
/// started.
struct Withhold {};
/// The session ends with this error.
struct Refuse {
  Error error;
};
using Action = std::variant<Replay, Adopt, Execute, Examine, Withhold, Refuse>;

/// Returns whether a request of the step returns its recorded result or raises its recorded error.
bool has_recorded_end(const RunState& state, const StepState& step);
/// Returns what becomes of a step. REQUIRES: this session has not asked for it before.
Action next_action(const RunState& state, const SessionView& view, const StepRequest& request);

/// Returns the path that a step, group or loop had before, by its renamed_from; nothing if the
/// run has no steps there, or they are of another one that has the old name now.
std::optional<std::string> old_prefix(const RunState& state, const SessionView& view,
                                      const StepRequest& request);

/// A once call that is about to be made.
struct CallRequest {
  std::string step, primitive, fingerprint;
  std::uint32_t occurrence = 0;
};
/// An equal call is done: its result is returned.
struct Claim {
  const CallState* call;
};
/// The call is made.
struct Act {};
/// A call with other arguments was made, and may have been this one: a person decides.
struct Stuck {
  std::string evidence;
  const CallState* call = nullptr;  ///< the first such call
};
using CallAction = std::variant<Claim, Act, Stuck>;
/// Returns what becomes of a once call. `claimed` has the calls of its step, by CallState::begun,
/// that this attempt has made or has returned the results of. The first `passed` of
/// StepState::calls are not searched.
CallAction next_call_action(const RunState& state, const CallRequest& request,
                            const std::unordered_set<Sequence>& claimed, std::size_t passed = 0);

}  // namespace runbook
