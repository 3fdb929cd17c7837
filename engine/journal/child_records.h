#pragma once
// The records of recipes that a run has called with run_recipe(). Each is a value.recorded event in
// the scope of the child's group, so it follows a rename and is forgotten by --rerun.

#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// The file that a name in run_recipe() meant, for sessions that use only recorded sources. Unlike
/// the others, this record is in the scope of the run. Its key is "CALLER: NAME".
inline constexpr std::string_view kChildFile = "child file";
/// { file, prefix, parameters, passed, arguments }. `prefix` is lua::ChildRecipe::prefix, `passed`
/// names the parameters that the caller passed, and `arguments` is a fingerprint of their values.
inline constexpr std::string_view kChildCall = "child";
/// All outputs of the child so far.
inline constexpr std::string_view kChildOutputs = "child outputs";
/// One for each `finally` of the child, by number: { after, order }, as in lua::ChildEnding.
inline constexpr std::string_view kChildFinally = "child finally";

/// Returns a record of the child at `path`; null if there is none.
const Json* find_child_record(const RunState& state, std::string_view path,
                              std::string_view function, std::string_view key = {});
/// Returns the sorted paths of the children that have a record of this function.
std::vector<std::string> children_with(const RunState& state, std::string_view function);
/// Returns the path of the innermost child that a step or group belongs to, also if the step is
/// one of its endings. Empty if it belongs to the run's own recipe.
std::string child_of_step(const RunState& state, std::string_view step);

}  // namespace runbook
