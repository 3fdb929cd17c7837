#pragma once
// The table that a resume begins with: what is kept, what is attempted next, what changed.

#include <string>
#include <utility>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/view/style.h"
#include "engine/view/view.h"

namespace runbook {

/// Returns the rows: a word and a line each. An empty word: it goes on with the row above.
std::vector<std::pair<std::string, std::string>> resume_rows(const KeptSteps& kept);
/// Returns them as a table, wrapped to the style's width.
std::string resume_table(const KeptSteps& kept, const Style& style);

/// Returns the parts of next_session() that the list of steps does not make obvious.
std::vector<std::pair<std::string, std::string>> next_session_rows(const RunState& state,
                                                                   Timestamp now);

}  // namespace runbook
