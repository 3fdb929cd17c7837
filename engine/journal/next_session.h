#pragma once
// What the next session of a run will do, as far as the journal shows. The error report, `status`,
// the start of a resume and the web UI all present this account.

#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// The steps belong to the run's state, and are in the order of their first start.
struct NextSession {
  std::vector<const StepState*> kept;        ///< replayed, without running or checking anything
  std::vector<const StepState*> nested;      ///< of those, finished work inside an unfinished step
  std::vector<const StepState*> unfinished;  ///< run again, or first have their outcome checked
  std::vector<std::string> notes;            ///< about partly done calls and possible rollbacks
  std::vector<std::string> definite_notes;   ///< of those, all that report more than a failure

  /// Returns "node/n1/drain (5m ago)" for each of `nested`. A loop's items count as one.
  std::vector<std::string> nested_names(Timestamp now) const;
  /// Returns the innermost unfinished step in the one at `path`, or `path` if there is none.
  std::string innermost(std::string path) const;
};

/// Empty if the run has ended, or is being cancelled or undone.
NextSession next_session(const RunState& state);

/// Returns whether a resume leaves the step as it is, because it or a step around it is replayed.
bool is_kept_on_resume(const RunState& state, std::string_view path);
/// Returns the innermost step around this one, or null. Groups and loops are not steps.
const StepState* enclosing_step(const RunState& state, const StepState& step);

/// Returns the step's last once call if it failed or was interrupted, and may have left changes.
const CallState* partly_done_call(const RunState& state, const StepState& step);
/// If the run was cancelled, returns a sentence for each failed or abandoned call that may have
/// left changes, unless its step has succeeded.
std::vector<std::string> abandoned_work(const RunState& state);
/// Returns the commands of the finished calls among these, abbreviated; empty if there are none.
std::string finished_call_names(const std::vector<const CallState*>& calls);
/// Returns whether a probe has found that the step's interrupted call certainly did not finish.
bool has_unfinished_call(const StepState& step);

}  // namespace runbook
