#include "engine/files/inputs/source_directories.h"

#include <dirent.h>

#include <memory>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/path.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/inputs/exempt_files.h"

namespace runbook {
namespace {

class SourceSearch {
 public:
  SourceSearch(const std::filesystem::path& root, const std::string& excluded)
      : root_(root), excluded_(excluded) {}

  SourceDirectories run(const std::string& start) {
    add(start, DT_UNKNOWN);
    for (std::size_t next = 0; next < found_.names.size() && !is_full(); ++next) {
      if (const std::string name = found_.names[next]; last_segment(name) != kPythonCache) {
        add_entries(name);
      }
    }
    return std::move(found_);
  }

 private:
  bool is_full() const { return found_.names.size() > kMostSourceDirectories; }

  void add_entries(const std::string& directory) {
    const std::unique_ptr<DIR, int (*)(DIR*)> listing(::opendir((root_ / directory).c_str()),
                                                      ::closedir);
    const bool is_above_root = last_segment(directory) == "..";
    while (const dirent* entry = listing && !is_full() ? ::readdir(listing.get()) : nullptr) {
      const std::string_view name = static_cast<const char*>(entry->d_name);
      if (name == "." || name == ".." || (entry->d_type == DT_REG && name != ".git")) {
        continue;
      }
      const std::string path = join_path(directory, name);
      add(is_above_root ? shortest_name(path) : path, entry->d_type);
    }
  }

  std::string shortest_name(const std::string& name) const {
    const std::string relative = (root_ / name).lexically_normal().lexically_relative(root_);
    return relative == "." ? "" : relative;
  }

  bool is_skipped(const std::string& name) const {
    const std::string_view base = last_segment(name);
    return !base.empty() && base != ".." && base != kPythonCache &&
           (name == excluded_ || is_tool_directory(root_ / name));
  }

  void add(const std::string& name, unsigned type) {
    if (type == DT_UNKNOWN) {
      type = IFTODT(link_status(root_, name).st_mode);
    }
    if (last_segment(name) == ".git") {
      found_.repositories.emplace_back(parent_path(name));
    } else if (type == DT_DIR && !is_skipped(name)) {
      found_.names.push_back(name);
    } else if (type == DT_LNK && !is_skipped(name) && leads_out_of_checkout(root_, name)) {
      found_.links.push_back(name);
    }
  }

  const std::filesystem::path& root_;
  const std::string& excluded_;
  SourceDirectories found_;
};

}  // namespace

std::filesystem::path source_top(const std::filesystem::path& root) {
  const bool is_job = link_status(root, kInstalledNamesFile).st_mode != 0;
  const std::filesystem::path top = is_job ? root : git_work_tree(root);
  return top.empty() ? root : top;
}

SourceDirectories find_source_directories(const std::filesystem::path& root,
                                          const std::string& start, const std::string& excluded) {
  return SourceSearch(root, excluded).run(start);
}

bool leads_out_of_checkout(const std::filesystem::path& root, const std::string& link) {
  const mode_t mode = followed_status(root, link).st_mode;
  std::error_code dangling;
  const std::filesystem::path target = std::filesystem::canonical(root / link, dangling);
  return (S_ISREG(mode) || S_ISDIR(mode)) && !dangling &&
         !is_under(target.native(),
                   std::filesystem::canonical(source_top(root), dangling).native());
}

struct stat followed_status(const std::filesystem::path& root, const std::string& name) {
  struct stat status {};
  if (::stat((root / name).c_str(), &status) != 0) {
    return {};
  }
  return status;
}

}  // namespace runbook
