#include "engine/recipe/parameter_files.h"

#include <fmt/format.h>

#include <string_view>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/formats/toml.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/fs/text_file.h"

namespace runbook {
namespace {

[[noreturn]] void refuse_file(std::string problem) {
  refuse(Code::parameters_invalid, std::move(problem));
}

std::string text_of(const GivenFile& file) {
  std::string bytes;
  try {
    bytes = file.bytes();
  } catch (const Error& error) {
    const Json number = error.detail.value("errno", Json());
    refuse_file(number.is_number() ? fmt::format("cannot be read: {}",
                                                 std::generic_category().message(number.get<int>()))
                                   : "is too large");
  }
  try {
    return clean_text(std::move(bytes), file.name());
  } catch (const Error& error) {
    refuse_file("cannot be read: " + error.detail["reason"].get<std::string>());
  }
}

using Parser = Json (*)(std::string_view text, std::string_view what);

Json parse_data(std::string_view text, std::string_view form, Parser parse) {
  Json data;
  try {
    data = parse(text, form);
  } catch (const Error& error) {
    // A library's words may quote the file.
    const Json detail = error.detail.is_object() ? error.detail : Json::object();
    refuse_file(fmt::format(
        "is not valid {}{}{}", form,
        detail.contains("line") ? fmt::format(" at line {}", detail["line"].dump()) : "",
        detail.contains("reason") ? ": " + detail["reason"].get<std::string>() : ""));
  }
  if (data.is_null()) {
    return Json::object();
  }
  if (!data.is_object()) {
    refuse_file("must contain a single object that maps names to values");
  }
  return data;
}

std::vector<EnvValue> spelled_values(const std::string& text) {
  try {
    return parse_env_file(text);
  } catch (const Error&) {
    return {};
  }
}

ParameterFile read_toml(const std::string& text) {
  std::vector<EnvValue> spelled = spelled_values(text);
  try {
    return {.data = parse_data(text, "TOML", parse_toml), .text = spelled};
  } catch (const Error&) {
    if (spelled.empty()) {
      throw;
    }
    return {.text = std::move(spelled), .is_env = true};  // it is only called so
  }
}

}  // namespace

ParameterFile read_parameter_file(const GivenFile& file, EnvRules rules) {
  const std::string ending = file.ending();
  if (ending == ".jsonc" || ending == ".json5") {
    refuse_file(fmt::format(
        "has the unsupported extension {}: use .json, .yaml, .yml, .toml or an env file", ending));
  }
  const std::string text = text_of(file);
  if (ending == ".json") {
    return {.data = parse_data(text, "JSON", parse_json)};
  }
  if (ending == ".yaml" || ending == ".yml") {
    return {.data = parse_data(text, "YAML", parse_yaml)};
  }
  if (ending == ".toml" && rules == EnvRules::today) {
    return read_toml(text);
  }
  return {.text = parse_env_file(text, rules), .is_env = true};
}

}  // namespace runbook
