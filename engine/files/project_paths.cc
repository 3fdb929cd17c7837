#include "engine/files/project_paths.h"

#include <sys/stat.h>

#include <algorithm>
#include <system_error>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

/// Returns 0 for anything but a regular file of the project.
Timestamp modification_of(const RunState& state, const ProjectPaths& project,
                          const std::filesystem::path& path) {
  const std::string name = project.name_of(path);
  struct stat status {};
  if (name.empty() || records::kSource.exists(state, name) || ::stat(path.c_str(), &status) != 0 ||
      !S_ISREG(status.st_mode)) {
    return 0;
  }
  return change_time(status) / kNanosecondsPerMillisecond;
}

/// Returns a path outside the root with the links resolved that lead into the root, if any do.
std::filesystem::path through_links(const std::filesystem::path& root,
                                    const std::filesystem::path& path) {
  std::filesystem::path prefix;
  for (const std::filesystem::path& part : path) {
    prefix /= part;
    std::error_code absent;
    const std::filesystem::path resolved = std::filesystem::canonical(prefix, absent);
    if (resolved == root || lies_below(resolved, root)) {
      return (resolved / path.lexically_relative(prefix)).lexically_normal();
    }
  }
  return path;
}

}  // namespace

Timestamp latest_modification(const RunState& state, const ProjectPaths& project,
                              const std::string& name) {
  constexpr int kEntriesOfPath = 2'000;
  Timestamp latest = modification_of(state, project, project.root / name);
  std::error_code unreadable;  // as for a regular file
  std::filesystem::recursive_directory_iterator next(project.root / name, unreadable);
  for (int count = 0; !unreadable && next != end(next) && count < kEntriesOfPath; ++count) {
    const std::string entry = next->path().filename();
    if (entry == ".git" || entry == ".runbook" || entry == "node_modules") {
      next.disable_recursion_pending();
    }
    latest = std::max(latest, modification_of(state, project, next->path()));
    next.increment(unreadable);
  }
  return latest;
}

std::string ProjectPaths::name_of(const std::filesystem::path& path) const {
  std::filesystem::path full = (root / path).lexically_normal();
  std::string name = full.lexically_relative(root).generic_string();
  if (is_under(name, "..")) {
    full = through_links(root, full);
    name = full.lexically_relative(root).generic_string();
  }
  if (name.ends_with('/')) {
    name.pop_back();
  }
  const bool is_own = is_under(name, ".runbook") || (!runs.empty() && lies_below(full, runs));
  return is_own || is_under(name, "..") || valid_text(name) != name ? std::string() : name;
}

}  // namespace runbook
