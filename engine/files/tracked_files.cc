#include "engine/files/tracked_files.h"

#include <chrono>
#include <cstddef>
#include <sstream>
#include <system_error>
#include <utility>

#include "engine/base/clock.h"
#include "engine/base/error.h"
#include "engine/base/file.h"
#include "engine/base/shown_text.h"
#include "engine/io/loop.h"
#include "engine/io/process/process.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

Task<void> await_git_listing(Processes& processes, fs::path directory,
                             std::vector<std::string> options, ProcessResult& result) {
  ProcessSpec command;
  command.argv = {"git", "-c", "core.fsmonitor=", "ls-files", "-z"};
  command.argv.insert(command.argv.end(), options.begin(), options.end());
  command.argv.emplace_back(":/");
  command.cwd = std::move(directory);
  command.env = {{"LC_ALL", "C"}};
  command.unset = {"GIT_DIR", "GIT_WORK_TREE", "GIT_COMMON_DIR", "GIT_INDEX_FILE",
                   "GIT_LITERAL_PATHSPECS"};
  command.timeout = std::chrono::seconds(30);
  command.grace = std::chrono::milliseconds(20);
  result = co_await processes.run(std::move(command), nullptr);
}

/// Returns the output of `git ls-files` for the whole checkout. Each entry ends with NUL. It is
/// empty if git is not installed, or if `.git` only marks the project's root.
std::string git_listing(const fs::path& directory, std::vector<std::string> options) {
  SystemClock clock;
  Loop loop(clock);
  Processes processes(loop, nullptr, {});
  ProcessResult result;
  loop.spawn(await_git_listing(processes, directory, std::move(options), result));
  try {
    loop.run();
  } catch (const Error& error) {
    if (error.code != Code::program_not_found) {
      throw;
    }
    return {};
  }
  if (result.err.find("not a git repository (or any") != std::string::npos) {
    return {};
  }
  if (result.timed_out || result.truncated) {
    throw Error(Code::file_unreadable, "git ls-files took too long, or listed too many files");
  }
  if (result.exit != 0 || result.signalled) {
    throw Error(Code::file_unreadable, "git ls-files failed: " + one_line(result.err, 400));
  }
  return std::move(result.out);
}

/// An entry has the form "TAG MODE ID STAGE\tNAME". The tag of a tracked file is H. If it is
/// modified, an entry with another tag follows.
void add_checkout_files(const fs::path& root, const std::string& prefix, TrackedFiles& files) {
  constexpr std::size_t kIdStart = 9;
  std::istringstream listing(
      git_listing(root / prefix, {"-v", "--stage", "--cached", "--modified"}));
  for (std::string entry; std::getline(listing, entry, '\0');) {
    const std::string name = prefix + entry.substr(entry.find('\t') + 1);
    const bool is_first_entry = entry.starts_with("H ");
    std::error_code absent;
    if (entry.compare(2, 6, "160000") != 0) {
      const std::size_t length = is_first_entry ? entry.find(' ', kIdStart) - kIdStart : 0;
      files.insert_or_assign(files.end(), name, entry.substr(kIdStart, length));
    } else if (is_first_entry && fs::exists(root / name / ".git", absent)) {
      add_checkout_files(root, name + "/", files);
    }
  }
}

}  // namespace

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

TrackedFiles list_tracked_files(const fs::path& root) {
  TrackedFiles files;
  if (!git_work_tree(root).empty()) {
    add_checkout_files(root, "", files);
  }
  return files;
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
      if (name == ".runbook" || name == ".git" || name == ".terraform" || name == "node_modules") {
        next.disable_recursion_pending();
      } else {
        names.push_back(next->path().lexically_relative(root));
      }
    }
  }
  return names;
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
