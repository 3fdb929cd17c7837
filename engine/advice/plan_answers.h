#pragma once
// The command, the text and the questions of a CorrectionPlan, for all views.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/decision.h"
#include "engine/journal/stops/conflict.h"

namespace runbook {

/// Stands for a flag that the operator must choose. No command accepts it.
inline constexpr const char* kAnswerPlaceholder = "--ANSWER";

/// Returns --rerun, --reuse or the placeholder for each step.
CommandLine::Options plan_options(const CorrectionPlan& plan);
/// Returns the meaning of the command that has those options.
std::string plan_meaning(const CorrectionPlan& plan);
/// Returns `repeats "build", and keeps "back up"`, without the undecided entries.
std::string decided_text(const CorrectionPlan& plan);
/// Returns the evidence of an undecided entry, and the options that would prevent its question.
std::vector<std::string> entry_lines(const CorrectionEntry& entry);
/// Returns those lines for the first `most` undecided entries, and then the advice on the options.
std::vector<std::string> plan_lines(const CorrectionPlan& plan, std::size_t most);
/// Returns that advice; an empty string if no option decides the entry.
std::string option_advice(const CorrectionEntry& entry);
/// Shortens a long list of changes, and then refers to `status`.
std::string correction_heading(std::string_view changes);
std::string correction_heading(const std::vector<ReplayConflict>& conflicts);

/// Returns the position of the next undecided entry. The outdated ones come first, because the
/// others need no answer if those are kept.
std::optional<std::size_t> next_question(const CorrectionPlan& plan);
/// Decides an entry, and those that its answer settles. Positions do not change.
void answer_question(CorrectionPlan& plan, std::size_t position, CorrectionEntry::Verdict verdict);

}  // namespace runbook
