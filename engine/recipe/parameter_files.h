#pragma once
// Reads -P files. Internal to engine/recipe.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/formats/written_values.h"
#include "engine/base/json.h"
#include "engine/module/env_file.h"
#include "engine/recipe/given_file.h"

namespace runbook {

struct ParameterFile {
  std::string name{};          ///< as in messages
  Json data = Json::object();  ///< JSON, YAML and TOML: values with types
  /// An env file's values. Of TOML: the same as `data`, as they are spelled, if each is on a line
  /// of its own: a version 3.10 is one for a parameter that is text.
  std::vector<EnvValue> text = {};
  bool is_env = false;
  std::vector<std::string> notices{};
  std::string content{};
  /// Finds a key of `data` in `content`. It parses the file again.
  WrittenValue (*find_written)(std::string_view content, const std::string& key) = nullptr;
};

/// Returns the content as UTF-8 with LF line endings. Throws Error(parameters_invalid).
std::string read_given_text(const GivenFile& file);

/// Reads the file by its extension. With an unknown one, or none, it is an env file, and so is a
/// .toml file by the rules of the first release. Throws Error(parameters_invalid) if it is empty or
/// unreadable, and for .jsonc and .json5. The error never quotes the file, which may have secrets.
ParameterFile read_parameter_file(const GivenFile& file, EnvRules rules = EnvRules::today);

/// One value of a parameter file, which must outlive it. No text that it returns quotes the value.
struct FileValue {
  const ParameterFile* file = nullptr;
  std::string key{};
  const EnvValue* env = nullptr;  ///< its entry of ParameterFile::text, if it has one

  WrittenValue written() const;
  /// Returns why the value may not be what its author meant, such as ciphertext, or syntax that a
  /// shell would expand. Empty if there is no such reason.
  std::string defect(EnvRules rules) const;
};

}  // namespace runbook
