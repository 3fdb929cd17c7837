#pragma once
// Lets the operator at the terminal select the outdated and later steps that run again.

#include <cstddef>
#include <string>
#include <vector>

#include "engine/advice/suggestion.h"
#include "engine/operator/operator_dialog.h"

namespace runbook {

/// Returns the numbered steps in at most `rows` lines, and the notes about them.
std::vector<std::string> correction_prompt_lines(const RunState& state, std::size_t rows);
/// Returns the options of a resume; none if the question is left open. Throws as
/// OperatorDialog::prompt(). REQUIRES: a Turn lives.
Task<std::vector<Suggestion::Option>> select_reruns(OperatorDialog& dialog, std::string step,
                                                    CancelPtr cancel);

}  // namespace runbook
