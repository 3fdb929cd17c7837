#include "engine/step/preview.h"

#include <algorithm>

#include "engine/base/error.h"

namespace runbook {

std::filesystem::path Simulation::changed_file_at(const std::filesystem::path& path) const {
  std::filesystem::path wanted = path.lexically_normal();
  if (!wanted.has_filename()) {
    wanted = wanted.parent_path();
  }
  for (const std::filesystem::path& changed : changed_files) {
    const auto [in_wanted, in_changed] = std::ranges::mismatch(wanted, changed);
    if (in_wanted == wanted.end() || in_changed == changed.end()) {
      return changed;
    }
  }
  return {};
}

void abandon_step(std::string why) {
  refuse(Code::unknown_in_plan, std::move(why));
}

}  // namespace runbook
