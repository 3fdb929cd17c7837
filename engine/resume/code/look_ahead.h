#pragma once
// Lists what the current recipe requests, by evaluating it and its called recipes without I/O.

#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "engine/resume/code/evaluation.h"
#include "engine/step/expected_requests.h"

namespace runbook {

/// Implements LookAhead. `recipe` has the run's own file, parameters and source.
std::vector<ExpectedRequest> list_requests(EngineParts& parts, const std::filesystem::path& root,
                                           EvaluatedRecipe recipe,
                                           const std::set<std::string>& wanted);

bool has_unfinished_item(const RunState& state);
/// Returns Session::look_back. `parts` must outlive it.
std::function<LookAhead(Sequence)> earlier_requests(EngineParts& parts,
                                                    const std::filesystem::path& root,
                                                    const EvaluatedRecipe& recipe,
                                                    const RunVersions& versions);

}  // namespace runbook
