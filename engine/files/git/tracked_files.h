#pragma once
// Lists the files whose edits a run saves: those that Git tracks, or those of a job's archive.

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

/// In the working directory of a cluster job: the names of its archive's files, each ended by NUL.
inline constexpr const char* kInstalledNamesFile = ".runbook/installed-names";

/// By path relative to the project, which may start with "..": the blob ID that Git's index has for
/// an unmodified file. It is empty if the file has to be read.
using TrackedFiles = std::map<std::string, std::string>;

/// Returns the top of the checkout that contains `directory`; an empty path if there is none.
std::filesystem::path git_work_tree(std::filesystem::path directory);

/// Converts a name that is relative to the top of the checkout into one of TrackedFiles.
std::string name_from_root(const std::filesystem::path& root, const std::filesystem::path& top,
                           std::string name);
/// Adds the name and the directories above it, including "" for the root.
void add_with_parents(std::set<std::string>& names, std::string_view name);
/// Returns whether directories of this name hold only downloads or runbook's state.
bool is_cache_directory(std::string_view name);

/// Lists the whole checkout, with its submodules. Returns no files outside a checkout, or without
/// git. Throws Error if git fails. Thread-safe.
TrackedFiles list_tracked_files(const std::filesystem::path& root);
/// Returns the directories that contain these files at any depth, and "" for the root.
std::set<std::string> directories_of(const TrackedFiles& files);
/// Returns the directories of the checkout's tracked files. It reads only the index, so it is
/// faster than listing the files. Throws Error if git fails.
std::set<std::string> list_tracked_directories(const std::filesystem::path& root);
/// Reads kInstalledNamesFile. Throws as read_file() does.
TrackedFiles list_installed_files(const std::filesystem::path& root);
/// Lists the checkout without the files that Git ignores, or a job's directory without the usual
/// caches. Throws Error or std::filesystem::filesystem_error.
std::vector<std::string> list_present_files(const std::filesystem::path& root, bool is_job);

/// Returns the output of run_git(). It is empty if git is not installed, or if `.git` only marks
/// the project's root. Throws Error(file_unreadable) if the command fails.
std::string git_output(const std::filesystem::path& directory,
                       const std::vector<std::string>& arguments, int index = -1);

}  // namespace runbook
