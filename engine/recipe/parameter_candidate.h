#pragma once
// The unchecked value of one parameter, with its source. Internal to engine/recipe.

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/json.h"
#include "engine/recipe/parameter_files.h"
#include "engine/recipe/parameter_value.h"

namespace runbook {

/// The value that won so far for one parameter.
struct ParameterCandidate {
  std::variant<std::monostate, std::string, Json> value;  ///< text, or data with types
  std::string source;
  FileValue origin = {};                   ///< if it is from -P
  std::vector<std::string> replaced = {};  ///< texts that the same source gave before
  std::string problem = {};  ///< why the source has no value; reported only if it wins
};

/// Returns the values of a file in their order, each with the name of its parameter. A file may
/// also name a parameter by its environment variable.
std::vector<std::pair<std::string, ParameterCandidate>> candidates_in_file(
    const ParameterFile& file, const std::vector<Parameter>& declared);

/// Reads the value as the declared type. Paths stay relative.
ParameterReading read_candidate(const Parameter& parameter, const ParameterCandidate& candidate,
                                EnvRules rules);

/// Appends the source, such as "(-p)" or "(file p.yaml, line 3)".
std::string problem_with_source(const std::string& problem, const ParameterCandidate& candidate);

}  // namespace runbook
