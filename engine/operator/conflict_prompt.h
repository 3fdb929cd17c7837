#pragma once
// Asks the operator at the terminal about the replay conflicts that have stopped a session.

#include <optional>
#include <string>
#include <vector>

#include "engine/advice/suggestion.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/operator/operator_dialog.h"

namespace runbook {

Prompt conflict_prompt(const RunState& state, const std::string& run, const OpenConflict& conflict);
/// Returns the options of a resume that give the answer with this key; none if there is none.
std::vector<Suggestion::Option> options_for_key(const RunState& state, const std::string& run,
                                                const OpenConflict& conflict,
                                                const std::string& key);

/// Returns the options of the session that continues with the answers; nullopt if none was given.
/// REQUIRES: dialog.end_recipe() was called.
Task<std::optional<RunOptions>> decide_conflicts(OperatorDialog& dialog, const RunOptions& options,
                                                 const std::vector<OpenConflict>& conflicts);

}  // namespace runbook
