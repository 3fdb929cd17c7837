#pragma once
// Lets the operator at the terminal select the outdated and later steps that run again.

#include <string>
#include <vector>

#include "engine/advice/suggestion.h"
#include "engine/operator/operator_dialog.h"

namespace runbook {

/// Returns a numbered line for each of those steps, with the once calls that it would repeat.
std::vector<std::string> rerun_candidate_lines(const RunState& state, const std::string& run);
/// Returns the options of a resume; none if the question is left open. Throws as
/// OperatorDialog::prompt(). REQUIRES: a Turn lives.
Task<std::vector<Suggestion::Option>> select_reruns(OperatorDialog& dialog, std::string step,
                                                    CancelPtr cancel);

}  // namespace runbook
