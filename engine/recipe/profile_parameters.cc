#include "engine/recipe/profile_parameters.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "engine/base/fs/text_file.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/recipe/parameter_value.h"

namespace runbook {
namespace {

/// Returns whether YAML's own reading of a scalar applies to this type.
bool uses_yaml_type(ParameterType type) {
  using enum ParameterType;
  return type == integer || type == number || type == boolean || type == json;
}

bool overrides_variable(const Profile& profile, const Parameter& declared, const Json& value,
                        const GivenParameters& given) {
  if (declared.env.empty() || !given.environment) {
    return false;
  }
  const std::optional<std::string> text = given.environment(declared.env);
  const auto source = profile.secrets.find(declared.name);
  if (!text || (source != profile.secrets.end() && source->second.env == declared.env)) {
    return false;
  }
  return read_parameter_text(declared, without_line_end(*text), {}).value !=
         read_parameter_data(declared, value, {}).value;
}

}  // namespace

bool is_in_profile(const Profile& profile, const std::string& name) {
  return profile.parameters.contains(name) || profile.secrets.contains(name);
}

Json literal_in_profile(const Profile& profile, const Parameter& declared) {
  Json typed = profile.parameters.value(declared.name, Json());
  const bool is_list = declared.type == ParameterType::list;
  if (typed.is_null() || declared.type == ParameterType::json) {
    return typed;
  }
  Json written = profile.parameter_texts.value(declared.name, typed);
  if (is_list && typed.is_array()) {
    return uses_yaml_type(declared.of) ? typed : written;
  }
  if (!is_list && !uses_yaml_type(declared.type)) {
    return written;
  }
  if (written.is_string()) {  // "3" for an integer, or a,b for a list, as with -p
    const ParameterReading reading = read_parameter_text(declared, written.get<std::string>(), {});
    if (reading.problem.empty()) {
      return reading.value;
    }
  }
  return typed;
}

Json value_in_profile(Profile& profile, const Parameter& declared) {
  if (const std::optional<std::string> value = profile.secret(declared.name)) {
    return *value;
  }
  return literal_in_profile(profile, declared);
}

std::string misplaced_in_profile(const Profile& profile, const Parameter& declared) {
  const bool is_secret = declared.type == ParameterType::secret;
  if (is_secret && profile.parameters.contains(declared.name)) {
    return fmt::format(
        "is a secret, so its value must not be in runbook.yaml: remove it from "
        "profiles.{0}.params, "
        "and name its env, file or command in profiles.{0}.secrets",
        profile.name);
  }
  if (!is_secret && declared.type != ParameterType::url &&
      profile.secrets.contains(declared.name)) {
    return fmt::format(
        "is in profiles.{0}.secrets, but the recipe declares it with param.{1}, which is not "
        "masked: declare it with param.secret, or set it in profiles.{0}.params",
        profile.name, parameter_type_name(declared.type));
  }
  return {};
}

std::map<std::string, std::string> unknown_in_profile(const Profile& profile,
                                                      const std::vector<Parameter>& declared,
                                                      std::vector<std::string>& notices) {
  std::vector<std::string> unset;
  for (const Parameter& parameter : declared) {
    if (!is_in_profile(profile, parameter.name)) {
      unset.push_back(parameter.name);
    }
  }
  const auto is_known = [&](const std::string& name) {
    return std::ranges::find(declared, name, &Parameter::name) != declared.end() ||
           (profile.is_declared && profile.is_declared(name));
  };
  std::map<std::string, std::string> problems;
  for (const auto& entry : profile.parameters.items()) {
    const std::string& name = entry.key();
    if (is_known(name)) {
      continue;
    }
    if (const std::string suggestion = did_you_mean(name, unset); !suggestion.empty()) {
      problems[name] =
          fmt::format("is not a parameter of any recipe (profile {}){}", profile.name, suggestion);
    } else {
      notices.push_back(
          fmt::format("profile {}: ignoring {}, which is not a parameter of any recipe",
                      profile.name, one_line(name)));
    }
  }
  // A recipe may ask for any name with secret(), so these are never errors.
  for (const auto& entry : profile.secrets) {
    const std::string suggestion = did_you_mean(entry.first, unset);
    if (!suggestion.empty() && !is_known(entry.first)) {
      notices.push_back(fmt::format("profile {}: the secret {} is not a parameter of any recipe{}",
                                    profile.name, one_line(entry.first), suggestion));
    }
  }
  return problems;
}

void add_profile_notices(const Profile& profile, const Parameter& declared, const Json& value,
                         const GivenParameters& given, std::vector<std::string>& notices) {
  if (overrides_variable(profile, declared, value, given)) {
    notices.push_back(fmt::format("{}: profile {} overrides the environment variable {}",
                                  declared.name, profile.name, declared.env));
  }
  if (declared.type == ParameterType::url && profile.parameters.contains(declared.name) &&
      !given.is_resume && !secret_parts(declared, value).empty()) {
    notices.push_back(fmt::format(
        "{}: the URL in runbook.yaml appears to contain credentials; to keep them out of the file, "
        "name its env, file or command in profiles.{}.secrets",
        declared.name, profile.name));
  }
}

}  // namespace runbook
