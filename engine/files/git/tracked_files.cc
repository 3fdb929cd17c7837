#include "engine/files/git/tracked_files.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <sstream>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/file_version.h"
#include "engine/io/process/git_query.h"

namespace runbook {

namespace fs = std::filesystem;

bool TrackedFiles::is_unmodified(const GitIndex::Files::value_type& file,
                                 const struct stat& status) const {
  constexpr std::size_t kMostHashedBytes = std::size_t{4} << 20U;  // beyond this, git is faster
  constexpr std::size_t kBytesPerOpen = 4096;
  const auto& [name, entry] = file;
  // Git sets the size to 0 if it cannot trust the rest of the status.
  if (entry.id.empty() || status.st_mode == 0 ||
      (entry.size != 0 && entry.size != static_cast<std::uint32_t>(status.st_size))) {
    return false;
  }
  const std::uint32_t compared_bits = S_ISREG(status.st_mode) ? S_IFMT | S_IXUSR : S_IFMT;
  if (((status.st_mode ^ entry.mode) & compared_bits) == 0) {
    if (entry.size != 0 && entry.change_time != 0 && entry.change_time == change_time(status) &&
        entry.inode == static_cast<std::uint32_t>(status.st_ino)) {
      return true;
    }
    hashed_bytes_ += kBytesPerOpen + static_cast<std::size_t>(status.st_size);
    if (!modified_ && hashed_bytes_ <= kMostHashedBytes &&
        read_snapshot(index_->root / name).version.id == entry.id) {
      return true;
    }
  }
  if (!modified_) {  // only Git knows its filters and settings
    modified_ = list_modified_files(index_->root);
  }
  return !modified_->contains(name);
}

std::string TrackedFiles::unmodified_id(const std::string& name) const {
  const auto file = files().find(name);
  return file != files().end() && is_unmodified(*file, link_status(index_->root, name))
             ? file->second.id
             : "";
}

bool TrackedFiles::is_omitted(const std::string& name) const {
  const auto file = files().find(name);
  return file != files().end() && file->second.may_be_omitted &&
         link_status(index_->root, name).st_mode == 0;
}

std::string_view take_git_field(std::string_view& output, char separator) {
  const std::string_view field = output.substr(0, output.find(separator));
  output.remove_prefix(std::min(field.size() + 1, output.size()));
  return field;
}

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
  return TrackedFiles(shared_git_index(root));
}

std::vector<std::string> list_present_files(const fs::path& root, bool is_job) {
  std::vector<std::string> names;
  if (!is_job && !git_work_tree(root).empty()) {
    std::istringstream listing(
        git_output(root, {"ls-files", "-z", "--cached", "--others", "--exclude-standard", ":/"}));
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

TrackedFiles list_installed_files(const fs::path& root) {
  GitIndex index{.root = root};
  std::istringstream names(read_file(root / kInstalledNamesFile));
  for (std::string name; std::getline(names, name, '\0');) {
    index.add(name, {});
  }
  return TrackedFiles(std::make_shared<const GitIndex>(std::move(index)));
}

}  // namespace runbook
