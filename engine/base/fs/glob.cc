#include "engine/base/fs/glob.h"

#include <fnmatch.h>

#include <cstddef>
#include <set>
#include <utility>

namespace runbook {
namespace {

namespace fs = std::filesystem;

/// Lists only the directories that the pattern can reach.
class GlobWalker {
 public:
  GlobWalker(const GlobTree& tree, fs::path root, const fs::path& pattern)
      : tree_(tree), root_(std::move(root)) {
    for (const fs::path& part : pattern.relative_path()) {
      const bool is_repeated = part == "**" && !parts_.empty() && parts_.back() == "**";
      if (!part.empty() && part != "." && !is_repeated) {
        parts_.push_back(part.string());
      }
    }
  }

  std::vector<std::string> matches() {
    if (!parts_.empty()) {
      visit("", 0);
    }
    return {found_.begin(), found_.end()};
  }

 private:
  void visit(const fs::path& directory, std::size_t index) {
    const std::string& part = parts_[index];
    if (part == "**") {
      visit_any_depth(directory, index);
    } else if (part.find_first_of("*?[\\") == std::string::npos) {
      take(directory / part, index);
    } else {
      for (const std::string& name : tree_.names(root_ / directory)) {
        if (::fnmatch(part.c_str(), name.c_str(), FNM_PERIOD) == 0) {
          take(directory / name, index);
        }
      }
    }
  }

  void visit_any_depth(const fs::path& directory, std::size_t index) {
    const bool is_last = index + 1 == parts_.size();
    if (!is_last) {
      visit(directory, index + 1);
    }
    for (const std::string& name : tree_.names(root_ / directory)) {
      if (name.starts_with('.')) {
        continue;
      }
      if (is_last) {
        found_.insert((directory / name).string());
      }
      if (tree_.type(root_ / directory / name, false) == GlobTree::Type::directory) {
        visit(directory / name, index);
      }
    }
  }

  /// Continues with a path that matches the parts up to `index`.
  void take(const fs::path& path, std::size_t index) {
    if (index + 1 < parts_.size()) {
      if (tree_.type(root_ / path, true) == GlobTree::Type::directory) {
        visit(path, index + 1);
      }
    } else if (tree_.type(root_ / path, false) != GlobTree::Type::absent) {
      found_.insert(path.string());
    }
  }

  const GlobTree& tree_;
  fs::path root_;
  std::vector<std::string> parts_;
  std::set<std::string> found_;
};

}  // namespace

std::vector<std::string> glob_in(const GlobTree& tree, const fs::path& root,
                                 std::string_view pattern) {
  return GlobWalker(tree, root, pattern).matches();
}

}  // namespace runbook
