#pragma once
// Messages about missing and repeated parameters. Internal to engine/recipe.

#include <filesystem>
#include <string>
#include <vector>

#include "engine/recipe/parameter_declaration.h"

namespace runbook {

/// Returns the text that follows the name: "is missing: set it with -p tag=…".
std::string missing_parameter_text(const Parameter& parameter);

/// Returns the notice for a parameter that `source` sets several times. `text` is the last value,
/// or null if that is not text. Values that may be secret are left out.
std::string replaced_parameter_text(const Parameter& parameter, const std::string& source,
                                    const std::vector<std::string>& before, const std::string* text,
                                    const std::filesystem::path& root);

}  // namespace runbook
