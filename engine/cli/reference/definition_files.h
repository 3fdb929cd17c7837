#pragma once
// The definitions of definitions.h, as files for lua-language-server.

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/module/module.h"

namespace runbook {

/// Returns one file with the definitions of the globals, `data`, `test` and `modules`.
std::string definition_file(std::vector<Module> modules);
/// Writes the same definitions to `folder`, one file per module, and returns the number of files.
/// Creates the folder if needed. Throws Error(file_unwritable).
std::size_t write_definition_files(const std::filesystem::path& folder,
                                   std::vector<Module> modules);

}  // namespace runbook
