#pragma once
// Finds the commands that bring outdated steps up to date with a correction.

#include <string>
#include <vector>

#include "engine/advice/suggestion.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the resumes with --rerun, for all outdated steps together; none if there are none.
/// Either there is one, which is recommended, or each meaning has its condition. Their meanings
/// lack the repeated calls; see with_repeated_work().
Suggestions answers_for_changed_inputs(const RunState& state, const std::string& run);
/// Returns --reuse for all outdated steps.
std::vector<Suggestion::Option> options_to_keep_work(const RunState& state);
/// Returns why no answer is recommended; an empty string if one is.
std::string doubt_about_rerun(const RunState& state);

/// An outdated or later step, or a loop of such items, which an operator can select.
struct RerunCandidate {
  std::string path;
  bool is_outdated = false;
};
std::vector<RerunCandidate> rerun_candidates(const RunState& state);
/// Returns the options that run these candidates again, and keep the other outdated steps.
std::vector<Suggestion::Option> options_to_rerun(const RunState& state,
                                                 const std::vector<std::string>& paths);

}  // namespace runbook
