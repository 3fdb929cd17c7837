#include "engine/recipe/parameter_candidate.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "engine/base/fs/text_file.h"

namespace runbook {
namespace {

/// Programs put a line end behind a value, which is no part of a key or a URL.
std::string tidied(const Parameter& parameter, const ParameterCandidate& candidate,
                   const std::string& text, EnvRules rules) {
  const bool as_it_is =
      is_free_text(parameter) || candidate.source == "default" || rules != EnvRules::today;
  return as_it_is ? text : without_line_end(text);
}

ParameterReading read_candidate_data(const Parameter& parameter, const Json& data,
                                     const FileValue& origin) {
  ParameterReading reading = read_parameter_data(parameter, data, {});
  if (reading.problem.empty() || origin.file == nullptr) {
    return reading;
  }
  if (origin.env != nullptr && !origin.env->value.empty()) {
    reading = read_parameter_text(parameter, origin.env->value, {});
  }
  return reading.problem.empty()
             ? std::move(reading)
             : read_parameter_as_written(parameter, data, origin.written().spelling, {});
}

}  // namespace

std::vector<std::pair<std::string, ParameterCandidate>> candidates_in_file(
    const ParameterFile& file, const std::vector<Parameter>& declared) {
  const auto named_by_variable = [&declared](const std::string& name) {
    const auto found = std::ranges::find(declared, name, &Parameter::env);
    return found == declared.end() ? name : found->name;
  };
  const std::string source = "file " + file.name;
  std::vector<std::pair<std::string, ParameterCandidate>> candidates;
  for (const auto& [name, data] : file.data.items()) {
    const bool is_declared = std::ranges::count(declared, name, &Parameter::name) > 0;
    const auto spelled = std::ranges::find(file.text, name, &EnvValue::name);
    const FileValue origin{&file, name, spelled == file.text.end() ? nullptr : &*spelled};
    candidates.emplace_back(is_declared ? name : named_by_variable(name),
                            ParameterCandidate{data, source, origin});
  }
  if (file.is_env) {
    for (const EnvValue& value : file.text) {
      candidates.emplace_back(named_by_variable(value.name),
                              ParameterCandidate{value.value, source, {&file, value.name, &value}});
    }
  }
  return candidates;
}

ParameterReading read_candidate(const Parameter& parameter, const ParameterCandidate& candidate,
                                EnvRules rules) {
  if (!candidate.problem.empty()) {
    return {nullptr, candidate.problem};
  }
  const std::string* text = std::get_if<std::string>(&candidate.value);
  const Json* data = std::get_if<Json>(&candidate.value);
  if (data != nullptr && !data->is_string()) {
    return read_candidate_data(parameter, *data, candidate.origin);
  }
  const std::string tidy =
      tidied(parameter, candidate, data == nullptr ? *text : data->get<std::string>(), rules);
  ParameterReading reading = data == nullptr
                                 ? read_parameter_text(parameter, tidy, {})
                                 : read_candidate_data(parameter, tidy, candidate.origin);
  const bool quoted = tidy.size() > 1 && tidy.front() == tidy.back() &&
                      (tidy.front() == '"' || tidy.front() == '\'');
  if (!reading.problem.empty() && quoted) {
    reading.problem += "; the value is in quotes, which are treated as part of the value";
  }
  return reading;
}

std::string problem_with_source(const std::string& problem, const ParameterCandidate& candidate) {
  const std::size_t line = candidate.origin.file == nullptr ? 0 : candidate.origin.written().line;
  return line == 0 ? fmt::format("{} ({})", problem, candidate.source)
                   : fmt::format("{} ({}, line {})", problem, candidate.source, line);
}

}  // namespace runbook
