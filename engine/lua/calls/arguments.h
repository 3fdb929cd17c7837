#pragma once
// Checks what a recipe gave a primitive against its declaration (module.h).

#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/secrets/secret.h"
#include "engine/module/module.h"

namespace runbook::lua {

/// Returns the options by name, with their defaults. `positional` are the arguments before the
/// table, `table` has the named ones. Paths are absolute in the result: relative ones begin at
/// `root`. Throws Error(option_unknown), with the nearest name, Error(option_missing) or
/// Error(option_invalid), effect none, which name the function and the option. In a dry run,
/// a number or a duration may be kUnknownText; another option that cannot hold it abandons the
/// step.
Json check_arguments(const std::string& qualified_name, const Function& function, Json positional,
                     Json table, const std::filesystem::path& root, bool is_dry_run = false);

/// Throws Error(option_invalid) if a checked path starts with a secret that is an absolute path.
/// Its placeholder looked relative, so the call would use a file below `root` instead.
void refuse_secret_paths(const std::string& qualified_name, const Function& function,
                         const Json& options, const std::filesystem::path& root,
                         const SecretVault& vault);

/// Returns the names of the numbers and durations among the checked options that are unknown.
std::vector<std::string> unknown_numbers(const Function& function, const Json& options);

}  // namespace runbook::lua
