#pragma once
// The rewind of `runbook rewind` and `resume --from`.

#include <memory>
#include <string>
#include <vector>

#include "engine/base/decision.h"
#include "engine/base/error.h"
#include "engine/journal/run_state.h"
#include "engine/session/opened_run.h"

namespace runbook {

/// Returns the answers that decide an interrupted call which blocks a rewind; none if no call does.
std::vector<Answer> answers_before_rewind(const RunState& state, const std::string& run,
                                          const std::string& to);

/// Returns the event that rewinds the run to the step `to`. Throws as require_permitted() does,
/// and Error(step_not_found | record_protected | outcome_unknown).
event::RunRewound rewind_event(const RunState& state, const std::string& run, const std::string& to,
                               std::string reason = "--from");

/// Throws Error unless the run permits a resume with these values of --rerun.
void check_reruns(const RunState& state, const std::string& run,
                  const std::vector<std::string>& reruns);

/// Checks the checkout, the parameters and the recipe's lock, and then records the rewind of
/// `options.from`. Returns the run's lock, so that the session can open the rewound run.
std::unique_ptr<RunLock> rewind_before_session(const RunContext& context, RunOptions options,
                                               OpenedRun opened);

/// Returns the notice that follows the rewind of --from.
std::string rewound_notice(const RunState& state, const RunOptions& options);

}  // namespace runbook
