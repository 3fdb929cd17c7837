#pragma once
// Looks for a step path in the source of a recipe, without running it.

#include <filesystem>
#include <set>
#include <string>

namespace runbook {

struct StepLookup {
  enum class Verdict {
    found,     ///< the source names it, or the source does not compile
    computed,  ///< only a computed name can match it
    missing    ///< no name matches it, or it looks like a typo of one
  };
  Verdict verdict = Verdict::found;
  std::string suggestion;  ///< the path that was probably meant; may be empty
};

/// Returns whether the recipe or its libraries can create the step or group `path`. `seen` has the
/// step paths of earlier runs. Throws as read_file() does. REQUIRES: absolute `root` and `recipe`.
StepLookup look_up_step(const std::filesystem::path& root, const std::filesystem::path& recipe,
                        const std::string& path, const std::set<std::string>& seen);

}  // namespace runbook
