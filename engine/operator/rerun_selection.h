#pragma once
// Lets the operator at the terminal select the outdated and later steps that run again.

#include <cstddef>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/operator/operator_dialog.h"

namespace runbook {

inline constexpr const char* kSelectionLabel = "numbers of the steps to repeat, such as 1 3-5";

/// Reads those numbers, and returns the positions from 0; none if any part is invalid.
std::vector<std::size_t> selected_entries(std::string typed, std::size_t count);
/// Returns the numbered steps in at most `rows` lines, and the notes about them.
std::vector<std::string> correction_prompt_lines(const RunState& state, std::size_t rows);
/// Returns the options of a resume; none if the question is left open. Throws as
/// OperatorDialog::prompt(). REQUIRES: a Turn lives.
Task<CommandLine::Options> select_reruns(OperatorDialog& dialog, const RunState& state,
                                         std::string step, CancelPtr cancel);

}  // namespace runbook
