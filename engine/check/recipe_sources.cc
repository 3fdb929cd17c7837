#include "engine/check/recipe_sources.h"

#include <algorithm>
#include <string>
#include <vector>

#include "engine/base/text/byte_order_mark.h"
#include "engine/recipe/libraries.h"

namespace runbook {

ProgramText recipe_sources(const std::filesystem::path& root, const std::filesystem::path& recipe) {
  const std::vector<lua::SourceFile> files = recipe_and_libraries(root, recipe);
  ProgramText program;
  program.recipe = files.front().path;
  for (const lua::SourceFile& file : files) {
    program.files.emplace(file.path, without_byte_order_mark(file.text));
  }
  return program;
}

bool mentions_run_recipe(const ProgramText& program) {
  return std::ranges::any_of(program.files, [](const auto& file) {
    return file.second.find("run_recipe") != std::string::npos;
  });
}

}  // namespace runbook
