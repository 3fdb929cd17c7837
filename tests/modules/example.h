#pragma once
// The example of a primitive, from the file that the program has it from.

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "engine/base/fs/file.h"

namespace runbook {

/// modules/<module>/examples/<function>.lua
inline std::string example_of(std::string_view module, std::string_view function) {
  return read_file(fmt::format("{}/modules/{}/examples/{}.lua", SOURCE_FOLDER, module, function));
}

}  // namespace runbook
