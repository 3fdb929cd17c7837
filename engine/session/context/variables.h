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

/// Masks the credentials in a URL or a connection string.
std::string mask_credentials(std::string_view text);

bool is_system_variable(std::string_view name);

/// Returns those that are set, with credentials masked and paths in `root` made relative.
/// `fallbacks` supplies the variables that this process lacks.
SessionContext::Values system_variables(
    const std::filesystem::path& root, const VariableValues& fallbacks,
    const std::function<bool(const std::string& name, std::string_view value)>& is_secret);

}  // namespace runbook
