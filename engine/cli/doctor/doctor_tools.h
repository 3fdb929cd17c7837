#pragma once
// The findings of `doctor` about command line tools.

#include <filesystem>
#include <vector>

#include "engine/cli/doctor/doctor.h"
#include "engine/recipe/needs.h"

namespace runbook {

/// Adds for each tool where it is and its version, or what is wrong with it, and what its checks
/// say: login, context. These run in `root`, all at once, for 10 s at most.
void look_at_found(const std::vector<FoundNeed>& all, const std::filesystem::path& root,
                   std::vector<Finding>& findings);

}  // namespace runbook
