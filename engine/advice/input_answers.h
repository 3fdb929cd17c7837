#pragma once
// Finds the commands that bring outdated steps up to date with a correction.

#include <string>
#include <vector>

#include "engine/advice/correction_list.h"
#include "engine/advice/ranked_answer.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns one resume with --rerun for all outdated steps; none if there are none.
/// with_change_applied_first() replaces it with the answers that are shown.
RankedAnswers answers_for_changed_inputs(const RunState& state, const std::string& run);
inline bool is_correcting(const RankedAnswer& answer) {
  return !answer.name.empty();
}
/// Returns one resume with --rerun for the outdated steps, for the gates and their reads, and with
/// `repeats_later` for the later steps.
RankedAnswer rerun_of_outdated(const RunState& state, const std::string& run, bool repeats_later);
/// Returns --reuse for all outdated steps.
CommandLine::Options options_to_keep_work(const RunState& state);
CorrectionList correction_list(const RunState& state);
/// Returns the options that run these entries again, and keep the other outdated steps.
CommandLine::Options options_to_rerun(const RunState& state, const std::vector<std::string>& paths);

}  // namespace runbook
