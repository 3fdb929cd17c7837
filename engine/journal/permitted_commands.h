#pragma once
// The table of the commands that each stage of a run permits. The command line, dry runs, cluster
// jobs and the session under the run's lock all ask it.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

enum class RunStage : std::uint8_t {
  unfinished,
  being_cancelled,
  being_undone,
  succeeded,
  cancelled,
  undone,
};

enum class RunCommand : std::uint8_t {
  resume,         ///< continues the recipe, or a cancel
  rerun,          ///< --rerun of an ordinary step
  rerun_finally,  ///< --rerun of nothing but `finally` steps
  rewind,         ///< also --from
  decide,         ///< an answer, mark or skip
  cancel,
  undo,
};

RunStage run_stage(const RunState& state);
/// Returns what a resume with these values of --rerun does.
RunCommand resume_command_for(const std::vector<std::string>& reruns);

bool is_permitted(const RunState& state, RunCommand command);
/// Throws Error(run_finished) or Error(undo_begun) unless the run's stage permits the command.
void require_permitted(const RunState& state, const std::string& run, RunCommand command);

}  // namespace runbook
