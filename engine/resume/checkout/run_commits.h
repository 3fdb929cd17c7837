#pragma once
// The Git commits at which a run's sessions have executed, and the check that a resume stays at
// them.

#include <optional>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// The commits and answers of one session.
struct RecordedCommand {
  std::string first_commit{};                ///< empty if it is unknown
  std::vector<std::string> later_commits{};  ///< to which HEAD moved during the session
  Json answers = Json::value_t::null;        ///< given_answers(); null for a version before 0.3.0
  std::string archive{};                     ///< the blob of a job's files
  GitState git{};  ///< at its end; only the first commit if no end is recorded
};

/// Returns an entry for each session, the oldest first. The run's state has only the latest.
std::vector<RecordedCommand> recorded_commands(Store& store, const std::string& run,
                                               const RunState& state);

struct CommitFinding {
  std::optional<Error> stop{};
  std::optional<event::ValueRecorded> warning{};  ///< to record if the run continues
};

/// Compares the checkout with the commit that the last session left. Another commit is a warning.
/// In another working directory or on another branch, it is a stop, unless --accept-changes is
/// given. The stop's commands submit the run to `cluster`, if one is given.
CommitFinding check_run_commit(Store& store, const RunState& state, const RunOptions& options,
                               bool is_elsewhere, const std::string& cluster = {});

}  // namespace runbook
