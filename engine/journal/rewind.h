#pragma once
// What is forgotten when a person wants a step done again.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns "; did you mean deploy?" if the run has a step of nearly this name, else nothing.
std::string near_step(const RunState& state, std::string_view path);
/// Throws Error(step_not_found), with the nearest name.
[[noreturn]] void refuse_step(const RunState& state, std::string_view path);

/// Returns the paths that `--rerun PATH` forgets: that of the step (or group), those below it, and
/// those above it, of which only the results go. See also is_kept_by_decision() and
/// is_reused_inside(). Throws Error(step_not_found).
std::vector<std::string> forgotten_by_rerun(const RunState& state, std::string_view path,
                                            const std::vector<std::string>& reused = {});
/// A rerun of `outer` keeps a step below it that has on_change = 'reuse', or that --reuse names,
/// with the steps inside that one.
bool is_reused_inside(const RunState& state, std::string_view path, std::string_view outer,
                      const std::vector<std::string>& reused = {});

/// Returns the paths that `rewind --to PATH` forgets: those of a rerun, and every step that first
/// began after this one first did. Kept are what runs beside it in the same each or parallel,
/// `on_fail` steps, and the undo steps of what is kept. Throws Error(step_not_found).
std::vector<std::string> forgotten_by_rewind(const RunState& state, std::string_view path);

/// A rerun or rewind keeps a skipped or marked step, with the steps below it,
/// unless it is `named`. A skip or mark of a question is an answer, and is discarded like any
/// other.
bool is_kept_by_decision(const RunState& state, std::string_view path,
                         const std::set<std::string_view>& named);
/// Returns the skipped or marked steps, other than questions, that the rerun or (with `rewinds`)
/// the rewind would discard or keep. Throws Error(step_not_found).
std::vector<const StepState*> decisions_in_reach(const RunState& state, std::string_view path,
                                                 bool rewinds);
/// Throws Error(record_protected) if one of these steps is inside a skipped or
/// marked step that is not among them: running it would end that decision.
void reject_steps_below_decision(const RunState& state, const std::string& run,
                                 const std::vector<std::string>& paths);
/// Returns "skipped", "marked done" or "marked failed". REQUIRES: has_operator_decision(step).
std::string_view decision_text(const StepState& step);

}  // namespace runbook
