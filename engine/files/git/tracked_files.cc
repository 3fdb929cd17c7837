#include "engine/files/git/tracked_files.h"

#include <cstddef>
#include <sstream>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/process/git_query.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

/// Returns the output of `git ls-files` for the whole checkout. Each entry ends with NUL.
std::string git_listing(const fs::path& directory, std::vector<std::string> options) {
  options.insert(options.begin(), {"ls-files", "-z"});
  options.emplace_back(":/");
  return git_output(directory, options);
}

/// Calls `visit(name, id)` for each entry in the indexes of the checkout and its submodules.
/// An entry has the form "TAG MODE ID STAGE\tNAME". The tag of a tracked file is H. With the option
/// --modified, a modified file has a second entry with another tag, and its `id` is empty.
template <typename Visit>
void visit_index(const fs::path& root, const std::string& prefix,
                 const std::vector<std::string>& options, const Visit& visit) {
  constexpr std::size_t kIdStart = 9;
  std::istringstream listing(git_listing(root / prefix, options));
  for (std::string entry; std::getline(listing, entry, '\0');) {
    const std::string name = prefix + entry.substr(entry.find('\t') + 1);
    const bool is_first_entry = entry.starts_with("H ");
    std::error_code absent;
    if (entry.compare(2, 6, "160000") != 0) {
      const std::size_t length = is_first_entry ? entry.find(' ', kIdStart) - kIdStart : 0;
      visit(name, std::string_view(entry).substr(kIdStart, length));
    } else if (is_first_entry && fs::exists(root / name / ".git", absent)) {
      visit_index(root, name + "/", options, visit);
    }
  }
}

}  // namespace

std::string git_output(const fs::path& directory, const std::vector<std::string>& arguments,
                       int index) {
  std::optional<ProcessResult> result = run_git(directory, arguments, index);
  if (!result || result->err.find("not a git repository (or any") != std::string::npos) {
    return {};
  }
  const std::string command = "git " + arguments.front();
  if (result->timed_out || result->truncated) {
    throw Error(Code::file_unreadable, command + " took too long, or listed too many files");
  }
  if (result->exit != 0 || result->signalled) {
    throw Error(Code::file_unreadable, command + " failed: " + one_line(result->err, 400));
  }
  return std::move(result->out);
}

fs::path git_work_tree(fs::path directory) {
  std::error_code absent;
  while (!fs::exists(directory / ".git", absent)) {
    if (!directory.has_relative_path()) {
      return {};
    }
    directory = directory.parent_path();
  }
  return directory;
}

std::string name_from_root(const fs::path& root, const fs::path& top, std::string name) {
  if (root.native() == top.native()) {
    return name;
  }
  const std::string relative = (name.empty() ? top : top / name).lexically_relative(root);
  return relative == "." ? std::string() : relative;
}

void add_with_parents(std::set<std::string>& names, std::string_view name) {
  while (names.insert(std::string(name)).second) {
    name = parent_path(name);
  }
}

bool is_cache_directory(std::string_view name) {
  return name == ".runbook" || name == ".terraform" || name == "node_modules";
}

TrackedFiles list_tracked_files(const fs::path& root) {
  TrackedFiles files;
  if (!git_work_tree(root).empty()) {
    visit_index(root, "", {"-v", "--stage", "--cached", "--modified"},
                [&files](const std::string& name, std::string_view id) {
                  files.insert_or_assign(files.end(), name, std::string(id));
                });
  }
  return files;
}

std::set<std::string> list_tracked_directories(const fs::path& root) {
  std::set<std::string> directories{""};
  visit_index(root, "", {"-v", "--stage", "--cached"},
              [&directories](const std::string& name, std::string_view /*id*/) {
                add_with_parents(directories, parent_path(name));
              });
  return directories;
}

std::vector<std::string> list_present_files(const fs::path& root, bool is_job) {
  std::vector<std::string> names;
  if (!is_job && !git_work_tree(root).empty()) {
    std::istringstream listing(git_listing(root, {"--cached", "--others", "--exclude-standard"}));
    for (std::string name; std::getline(listing, name, '\0');) {
      names.push_back(name);
    }
  } else if (is_job) {
    const auto options = fs::directory_options::skip_permission_denied;
    for (fs::recursive_directory_iterator next(root, options), end; next != end; ++next) {
      const fs::path name = next->path().filename();
      if (name == ".git" || is_cache_directory(name.native())) {
        next.disable_recursion_pending();
      } else {
        names.push_back(next->path().lexically_relative(root));
      }
    }
  }
  return names;
}

std::set<std::string> directories_of(const TrackedFiles& files) {
  std::set<std::string> directories{""};
  for (const auto& file : files) {
    add_with_parents(directories, parent_path(file.first));
  }
  return directories;
}

TrackedFiles list_installed_files(const fs::path& root) {
  TrackedFiles files;
  std::istringstream names(read_file(root / kInstalledNamesFile));
  for (std::string name; std::getline(names, name, '\0');) {
    files.try_emplace(name);
  }
  return files;
}

}  // namespace runbook
