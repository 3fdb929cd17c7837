#pragma once
// Applies a question's options `by` (users, Unix groups and database roles) and `self_approval`.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/expected_steps.h"
#include "engine/journal/run_state.h"
#include "engine/operator/instruction.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Throws Error(may_not_answer) unless `by` is empty or names the author of the instruction.
void check_actor(const Instruction& said, std::string_view step,
                 const std::vector<std::string>& by);

/// Throws Error(may_not_answer) if the question excludes the run's starter, and the instruction is
/// theirs and would let the run pass the question.
void check_self_approval(const RunState& state, const Instruction& said, std::string_view step,
                         const Question& question);

/// Throws Error(may_not_answer) if the instruction skips a step or marks it as done, and the recipe
/// has a question in that step which the author may not answer. steer() checks the questions that
/// the run has asked. Calls `outline` only for such an instruction.
void check_questions_below(const RunState& state, const Instruction& said,
                           const std::function<RecipeOutline()>& outline);

/// Rejects the starter's --approve or --answer for a known question that needs a second person,
/// before the session replaces the recorded context.
void reject_self_approval_flags(const RunState& state, const RunOptions& options);

}  // namespace runbook
