#pragma once
// Declares parameters as JSON and checks what was given for them.

#include <string>
#include <vector>

#include "engine/recipe/parameters.h"

namespace runbook {

inline std::vector<Parameter> declare(const Json& params) {
  std::vector<Parameter> declared;
  for (const auto& [name, declaration] : params.items()) {
    declared.push_back(parse_parameter(name, declaration));
  }
  return declared;
}

inline CheckedParameters check(const Json& params, GivenParameters given) {
  return check_parameters(declare(params), given, "/project");
}

inline Error error_of(const Json& params, const GivenParameters& given) {
  try {
    check(params, given);
  } catch (const Error& error) {
    return error;
  }
  return Error(Code::internal, "nothing was refused");
}

inline Json typed(const char* type) {
  return {{"type", type}};
}

}  // namespace runbook
