#pragma once
// The files that tools load without being told to, because they are next to their configuration.

#include <filesystem>
#include <map>
#include <string>

#include "engine/files/file_archive.h"

namespace runbook {

struct ImplicitFile {
  std::string tool;
  bool is_state = false;  ///< local Terraform state
};

/// Returns the non-empty files and directories on this machine that the tools configured in `files`
/// would load. A path is relative to `root`, unless the configuration has an absolute one.
std::map<std::string, ImplicitFile> find_implicit_files(const std::filesystem::path& root,
                                                        const FileArchive& files);

}  // namespace runbook
