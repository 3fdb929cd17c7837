#pragma once
// The finished steps that a --rerun has left behind it. runbook cannot see whether they have used
// the files or systems that the repeated step changes, so they stay in doubt until they are
// repeated, or kept with --reuse.

#include <string>
#include <vector>

#include "engine/advice/ranked_answer.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct KeptAfterRerun {
  const StepState* repeated = nullptr;  ///< it has had a side effect, and may not have a result yet
  std::vector<const StepState*> kept{};  ///< in their order, without those inside another
};

/// Returns false if these steps have only checked something, and so leave no outdated work.
bool has_kept_output(const RunState& state, const InputHistory& history,
                     const std::vector<std::string>& paths);

/// Returns the first repeated step that has such steps; no `kept` if there is none. A warning
/// omits the steps that have on_change = 'reuse'.
KeptAfterRerun steps_kept_after_rerun(const RunState& state, bool is_for_warning = false);

/// After a failure, offers --from for those steps as the second command.
void add_rewind_to_kept_step(RankedAnswers& steps, const RunState& state, const std::string& run);
/// If a check had passed before a later side effect, and fails when it is repeated, offers to skip
/// it as the second command.
void add_skip_of_repeated_check(RankedAnswers& steps, const RunState& state,
                                const std::string& run);
/// If the failure has only replayed the recipe's reaction, offers to repeat that as the second
/// command.
void add_rerun_of_kept_reaction(RankedAnswers& steps, const RunState& state,
                                const std::string& run);

}  // namespace runbook
