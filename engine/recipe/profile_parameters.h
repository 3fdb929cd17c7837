#pragma once
// Matches the values of a profile with the parameters that a recipe declares.

#include <map>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/recipe/parameters.h"
#include "engine/recipe/profile.h"

namespace runbook {

/// Returns whether the name is under `params` or `secrets`.
bool is_in_profile(const Profile& profile, const std::string& name);

/// Returns the value under `params`, converted for read_parameter_data(); null if there is none.
Json literal_in_profile(const Profile& profile, const Parameter& declared);
/// Returns the same, or reads the source under `secrets`. Throws Error(secret_source_failed).
Json value_in_profile(Profile& profile, const Parameter& declared);

/// Returns the problem if the parameter is in the wrong section for its type; otherwise "".
std::string misplaced_in_profile(const Profile& profile, const Parameter& declared);

/// Returns a problem for each name that is a typo of a declared parameter. Adds notices about
/// other suspicious names. A parameter of another recipe is neither.
std::map<std::string, std::string> unknown_in_profile(const Profile& profile,
                                                      const std::vector<Parameter>& declared,
                                                      std::vector<std::string>& notices);

/// Adds notices if `value` overrides an environment variable, or has credentials in clear text.
void add_profile_notices(const Profile& profile, const Parameter& declared, const Json& value,
                         const GivenParameters& given, std::vector<std::string>& notices);

}  // namespace runbook
