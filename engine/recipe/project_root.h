#pragma once
// Finds the project root of a directory. Another root has other runs and project state, and would
// repeat their work.

#include <filesystem>
#include <optional>

namespace runbook {

inline constexpr const char* kStateFolder = ".runbook";

/// Returns the nearest directory with .runbook or with a runbook.yaml that names a database, else
/// the Git root, else `start`. A home or world-writable directory above the Git root is passed over
/// if nothing in it can belong to the checkout. `has_other_store`: the runs are not in .runbook.
/// REQUIRES: `start` is canonical.
std::filesystem::path find_root(const std::filesystem::path& start, bool has_other_store);

/// Returns the directory below `root` that a user in `start` may take for the project of a recipe
/// in `recipe_directory`: a checkout that contains both or, in a home or world-writable directory
/// without Git, their common parent. Returns nullopt after keep_in_project().
std::optional<std::filesystem::path> inner_project(const std::filesystem::path& root,
                                                   const std::filesystem::path& start,
                                                   const std::filesystem::path& recipe_directory);

/// Returns the file or directory whose existence makes `inner` a part of the project at `root`.
std::filesystem::path subdirectory_marker(const std::filesystem::path& root,
                                          const std::filesystem::path& inner);

/// Records that `inner` is a part of the project at `root`. Throws Error(file_unwritable |
/// store_unreadable).
void keep_in_project(const std::filesystem::path& root, const std::filesystem::path& inner);

/// Returns the nearest .runbook above `root` that has a local store.
std::optional<std::filesystem::path> outer_state_folder(const std::filesystem::path& root);

}  // namespace runbook
