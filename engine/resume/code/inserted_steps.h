#pragma once
// Finds the finished steps that ran without a step which now precedes them in the recipe, or
// whose skip or mark was withdrawn.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/resume/code/evaluation.h"

namespace runbook {

struct Insertion {
  std::string position{};  ///< the finished step, or the call of its recipe
  std::vector<std::string> inserted{};
};
/// By the path of the finished step.
using Insertions = std::map<std::string, Insertion>;

/// Returns the steps that precede a finished one in `now`, but had not started when it finished.
Insertions find_insertions(const Session& session, const Evaluation& now,
                           const std::set<std::string>& finished);
/// Removes the steps that preceded these finished ones in their baseline too.
void remove_known_insertions(Insertions& insertions, const Evaluation& baseline,
                             const std::set<std::string>& finished);
/// Adds the requests of a called recipe that have no finished step to those of its caller.
void add_requests_of_call(Evaluation& caller, const std::string& call, const Evaluation& called,
                          const std::set<std::string>& finished);
/// Returns whether `mark not-done` has reopened this step after others may have finished without
/// it.
bool is_withdrawn(const StepState& step);
/// Returns whether a step has finished between the last start of such a step and its withdrawal.
bool has_work_during_withdrawn_decision(const RunState& state);
/// Adds the withdrawn steps that precede a finished one in `now`, which has run without them and
/// was not accepted since.
void add_withdrawals(Insertions& insertions, const Session& session, const Evaluation& now,
                     const std::set<std::string>& finished);
/// Returns the entry for EditedValues::names.
std::string inserted_steps_name(const std::vector<std::string>& inserted);
/// Returns the entries of EditedValues::names for the steps that a finished one has run without.
std::vector<std::string> names_of_missed_steps(const RunState& state,
                                               const std::vector<std::string>& paths);

}  // namespace runbook
