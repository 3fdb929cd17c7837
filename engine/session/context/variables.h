#pragma once
// The environment variables that select the system on which commands act.

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "engine/io/process/added_variables.h"
#include "engine/journal/records/session_context.h"

namespace runbook {

inline constexpr const char* kDatabaseUrl = "DATABASE_URL";
/// Stands for the value of any other variable of the env files that is exported with another value.
inline constexpr const char* kOverridesEnvFile = "set instead of the env_file's value";

/// Masks the credentials in a URL or a connection string.
std::string mask_credentials(std::string_view text);

bool is_system_variable(std::string_view name);

/// Returns those that are set, with credentials masked and paths in `root` made relative.
/// `from_files` has the variables of the recipe's env files.
SessionContext::Values system_variables(
    const std::filesystem::path& root, const VariableValues& from_files,
    const std::function<bool(const std::string& name, std::string_view value)>& is_secret);

}  // namespace runbook
