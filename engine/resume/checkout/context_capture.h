#pragma once
// Captures the context of a session.

#include <filesystem>
#include <optional>
#include <vector>

#include "engine/io/process/added_variables.h"
#include "engine/io/task.h"
#include "engine/journal/records/session_context.h"
#include "engine/session/context/differences.h"
#include "engine/session/run_options.h"

namespace runbook {

class PreparedRun;
class Stops;

/// Returns the variables of this process and of the env files, and the Git state of the project in
/// `root`, for a comparison with recorded_context(state). Waits up to a few seconds for git.
/// Thread-safe.
SessionContext ambient_context(const std::filesystem::path& root, const RunState& state,
                               const VariableValues& from_files);

/// Returns a difference if the commit changed while the latest session ran, and no result of that
/// session names the new one.
std::optional<ContextDifference> commit_change_in_session(const RunState& state);

/// Sets run.session_context. If `compares`, returns how it differs from the previous session's.
/// In the same working directory, omits what cannot be compared, except commits and modified files.
/// REQUIRES: run.take_inputs() was called.
std::vector<ContextDifference> establish_context(PreparedRun& run, const RunOptions& options,
                                                 bool compares);

/// Records the Git state that a session leaves, so that the next one does not report the run's own
/// commits and edits. Runs git only if `phase` is not final.
Task<void> record_git_at_end(PreparedRun& run, const RunOptions& options, RunPhase phase,
                             Stops& stops);

}  // namespace runbook
