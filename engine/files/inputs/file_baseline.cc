#include "engine/files/inputs/file_baseline.h"

#include <algorithm>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/files/git/git_problem.h"
#include "engine/files/git/git_refs.h"

namespace runbook {

FileBaseline::Verdict FileBaseline::compare_directory(const std::filesystem::path& root,
                                                      const std::string& directory) const {
  std::error_code absent;
  const std::string target = std::filesystem::relative(root / directory, root, absent);
  const auto is_inside = [&](const std::string& name) {
    return target == "." || is_under(name, target) ||
           is_under(directory, name);  // the last is a link
  };
  if (std::ranges::any_of(changed, is_inside)) {
    return Verdict::changed;
  }
  return is_complete && std::ranges::none_of(unknown, is_inside) ? Verdict::equal
                                                                 : Verdict::unknown;
}

Checkout FileBaseline::open_checkout(const std::filesystem::path& root, bool& lacks_git) const {
  if (archived) {
    return {root, archive, archived};
  }
  try {
    return Checkout(root);
  } catch (const Error&) {
    if (!find_git_problem(root)) {
      throw;
    }
  }
  lacks_git = true;
  return {root, GitRefs(root).resolve("HEAD"), std::make_shared<const SourceVersions>()};
}

}  // namespace runbook
