#pragma once
// The permissions of a new file or directory, as open(2) and mkdir(2) choose them.

#include <filesystem>

#include "engine/module/module.h"

namespace runbook::files {

/// Returns what the directory's default ACL, or else the umask, leaves of `requested`. Missing
/// directories count as created, so they inherit the default ACL.
int creation_mode(const std::filesystem::path& path, int requested);

/// Before edition 3, warns once per directory if a call without `mode` is about to create `path`
/// with permissions that the umask denies. Versions before 0.5.0 applied the umask.
void warn_of_wider_access(Call& call, const std::filesystem::path& path);

}  // namespace runbook::files
