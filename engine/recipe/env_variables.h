#pragma once
// Reads the files that `env_file` names in a recipe's header.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/io/process/added_variables.h"
#include "engine/recipe/header.h"

namespace runbook {

enum class MissingEnvFile : std::uint8_t { rejected, skipped };

/// Returns the absolute paths of the files.
std::vector<std::string> env_file_paths(const Header& header, const std::filesystem::path& root);

/// Returns the variables of all files, of which a later one wins. Throws Error(file_not_found), and
/// Error(parameters_invalid), which names the file and line, but never a value.
VariableValues read_env_files(const Header& header, const std::filesystem::path& root,
                              MissingEnvFile missing = MissingEnvFile::rejected);

/// Adds those variables to this process. Returns null if the header names no file.
std::unique_ptr<AddedVariables> load_env_files(const Header& header,
                                               const std::filesystem::path& root,
                                               MissingEnvFile missing = MissingEnvFile::rejected);

/// A run has one environment. Returns an error if the called recipe `name` needs an env file that
/// is not among the `listed` paths of the run's own recipe.
std::optional<Error> env_file_error_of_call(const std::string& name, const Header& called,
                                            const std::vector<std::string>& listed,
                                            const std::filesystem::path& root);

}  // namespace runbook
