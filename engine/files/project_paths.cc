#include "engine/files/project_paths.h"

#include <system_error>

#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/base/text/valid_text.h"

namespace runbook {
namespace {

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
