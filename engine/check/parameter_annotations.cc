#include "engine/check/parameter_annotations.h"

#include <fmt/format.h>

namespace runbook {
namespace {

/// The type of a parameter's value, as annotations write it.
std::string annotated_type(ParameterType type, const Parameter& parameter) {
  switch (type) {
    case ParameterType::integer:
    case ParameterType::number:
    case ParameterType::bigint:
    case ParameterType::boolean:
    case ParameterType::secret:
      return std::string(parameter_type_name(type));
    case ParameterType::enumeration:
      return fmt::format("'{}'", fmt::join(parameter.values, "'|'"));
    case ParameterType::list:
      return annotated_type(parameter.of, parameter) + "[]";
    case ParameterType::json:
      return "any";
    case ParameterType::string:
    case ParameterType::url:
    case ParameterType::path:
    case ParameterType::duration:
    case ParameterType::address:
      return "string";
  }
  return "any";
}

}  // namespace

std::string annotations_of(const std::vector<Parameter>& parameters) {
  std::string text = "--- @class recipe.parameters\n";
  for (const Parameter& parameter : parameters) {
    text += fmt::format("--- @field {} {} \n", parameter.name,
                        annotated_type(parameter.type, parameter));
  }
  return text + "\n";
}

}  // namespace runbook
