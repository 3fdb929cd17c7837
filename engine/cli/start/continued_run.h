#pragma once
// Adapts the answers of a `run` command to the unfinished run that it continues.

#include <optional>
#include <string>
#include <vector>

#include "engine/base/clock.h"
#include "engine/journal/run_state.h"
#include "engine/journal/stops/other_commit.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Removes the answers for questions that were denied: cron and CI repeat a command without anyone
/// deciding again. Returns a sentence for each step that loses its answer.
std::vector<std::string> withhold_denied_answers(const RunState& state, RunOptions& options);
/// Also removes the answers that no command of the run itself has given.
std::vector<std::string> withhold_answers(Store& store, const RunState& state, RunOptions& options);

/// Returns why the run has failed, if a resume would only ask the same question again.
std::string failed_question_text(const RunState& state, const RunOptions& options);

/// Records what the run's next session must know, wherever it executes: `commits`, and with
/// `fails_expired` the expiry of the questions that `options` do not answer. Throws
/// Error(run_locked).
void prepare_to_continue(Store& store, Clock& clock, const RunOptions& options,
                         const std::optional<OtherCommit>& commits, bool fails_expired = true);

}  // namespace runbook
