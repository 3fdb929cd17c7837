#pragma once
// Describes the fs functions that change files, for a dry run.

#include <filesystem>
#include <string>
#include <string_view>

#include "engine/module/module.h"

namespace runbook::files {

/// Returns the path relative to `root` if it is below it, and otherwise unchanged.
std::string project_path(const std::filesystem::path& path, const std::filesystem::path& root);
/// Returns project_path() of a path option.
std::string described_path(Call& call, std::string_view option);

std::string describe_write(Call& call);
std::string describe_copy(Call& call);
std::string describe_remove(Call& call);
std::string describe_make_directory(Call& call);

}  // namespace runbook::files
