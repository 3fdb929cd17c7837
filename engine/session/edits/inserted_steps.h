#pragma once
// Finds the finished steps that ran without a step which now precedes them in the recipe.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/session/edits/evaluation.h"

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
/// Returns the entry for EditedValues::names.
std::string inserted_steps_name(const std::vector<std::string>& inserted);

}  // namespace runbook
