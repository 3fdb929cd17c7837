#pragma once
// What came with the program: recipes, in share/runbook beside the folder of the program. A project
// lies over it, file by file: "recipes/crib/up.lua" is the project's file, else the installed one.

#include <filesystem>
#include <string>

namespace runbook {

/// Returns the absolute path of that folder, wherever it was moved to. Empty if there is none: the
/// program was built, but not installed.
const std::filesystem::path& installed_folder();

/// Returns whether the path lies in that folder, as it is written. The file need not exist.
bool is_installed(const std::filesystem::path& file);

/// Returns the name of a file: its path from the root of the project, or from the installed folder
/// if the project has no file of that name. Of any other file it is the absolute path. REQUIRES:
/// `root` and `file` are absolute.
std::string name_of_file(const std::filesystem::path& root, const std::filesystem::path& file);
/// Returns where the file of such a name is: `name` itself if the project has it or nobody does,
/// else the absolute path of the installed one. `root` / that is its full path.
std::filesystem::path find_named_file(const std::filesystem::path& root,
                                      const std::filesystem::path& name);

}  // namespace runbook
