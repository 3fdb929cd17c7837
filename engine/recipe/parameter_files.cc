#include "engine/recipe/parameter_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/formats/source_tree.h"
#include "engine/base/formats/toml.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/json_field.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"

namespace runbook {
namespace {

[[noreturn]] void refuse_file(std::string problem) {
  refuse(Code::parameters_invalid, std::move(problem));
}

using Parser = Json (*)(std::string_view text, std::string_view what);

Json parse_data(std::string_view text, std::string_view form, Parser parse) {
  Json data;
  try {
    data = parse(text, form);
  } catch (const Error& error) {
    if (error.code == Code::out_of_memory) {
      refuse_file("has too many values to hold in memory: pass its path with param.path");
    }
    // A library's words may quote the file.
    const Json detail = error.detail.is_object() ? error.detail : Json::object();
    refuse_file(fmt::format(
        "is not valid {}{}{}", form,
        detail.contains("line") ? fmt::format(" at line {}", detail["line"].dump()) : "",
        detail.contains("reason") ? ": " + detail["reason"].get<std::string>() : ""));
  }
  if (!data.is_object()) {  // such as the null that jq prints for a missing key
    refuse_file("must contain a single object that maps names to values");
  }
  return data;
}

Json parse_single_yaml(std::string_view text, std::string_view what) {
  std::vector<Json> documents = parse_yaml_documents(text, what);
  if (documents.size() > 1) {
    const std::string_view first = text.substr(0, yaml_source_trees(text).at(1).entry);
    refuse(Code::yaml_invalid, "it has several documents", {},
           {{"line", std::ranges::count(first, '\n') + 1},
            {"reason", "a second document starts here; pass each with its own -P"}});
  }
  return documents.empty() ? Json::object() : std::move(documents.front());
}

ParameterFile read_json_file(const std::string& text, const std::string& name) {
  ParameterFile file{.data = parse_data(text, "JSON", parse_json), .find_written = written_in_json};
  for (const auto& [key, line] : repeated_json_keys(text)) {
    file.notices.push_back(fmt::format(
        "{}: file {} repeats a key at line {}; the last value is used", one_line(key), name, line));
  }
  return file;
}

std::vector<EnvValue> spelled_values(const std::string& text) {
  try {
    return parse_env_file(text);
  } catch (const Error&) {
    return {};
  }
}

ParameterFile read_toml(const std::string& text) {
  return {.data = parse_data(text, "TOML", parse_toml),
          .text = spelled_values(text),
          .find_written = written_in_toml};
}

ParameterFile read_by_ending(const GivenFile& file, const std::string& text, EnvRules rules) {
  const std::string ending = file.ending();
  if (ending == ".json") {
    return read_json_file(text, file.name());
  }
  if (ending == ".yaml" || ending == ".yml") {
    return {.data = parse_data(text, "YAML", parse_single_yaml), .find_written = written_in_yaml};
  }
  if (ending == ".toml" && rules == EnvRules::today) {
    return read_toml(text);
  }
  return {.text = parse_env_file(text, rules), .is_env = true};
}

bool has_ciphertext(const Json& value) {
  if (value.is_structured()) {
    return std::any_of(value.begin(), value.end(), has_ciphertext);
  }
  return value.is_string() && value.get_ref<const std::string&>().starts_with("ENC[AES256_GCM,");
}

}  // namespace

std::string read_given_text(const GivenFile& file) {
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

ParameterFile read_parameter_file(const GivenFile& file, EnvRules rules) {
  const std::string ending = file.ending();
  if (ending == ".jsonc" || ending == ".json5") {
    refuse_file(fmt::format(
        "has the unsupported extension {}: use .json, .yaml, .yml, .toml or an env file", ending));
  }
  std::string text = read_given_text(file);
  if (trimmed(text).empty()) {
    refuse_file(
        "is empty: check the command that wrote it. To set no parameter, write a comment, or {} in "
        "JSON");
  }
  ParameterFile parsed = read_by_ending(file, text, rules);
  parsed.name = file.name();
  parsed.content = std::move(text);
  return parsed;
}

WrittenValue FileValue::written() const {
  return file->is_env ? WrittenValue{.line = env->line} : file->find_written(file->content, key);
}

std::string FileValue::defect(EnvRules rules) const {
  if (file->is_env ? has_ciphertext(env->value) : has_ciphertext(field_or_null(file->data, key))) {
    return fmt::format("is still encrypted with SOPS: pass the output of sops --decrypt {}",
                       shell_word(file->name));
  }
  if (!file->is_env || rules != EnvRules::today) {
    return {};
  }
  return env->is_unclosed ? "starts with a quote that does not close at its end: correct the quotes"
                          : shell_difference(*env);
}

}  // namespace runbook
