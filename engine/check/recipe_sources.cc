#include "engine/check/recipe_sources.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/file.h"
#include "engine/lua/lexer.h"
#include "engine/lua/library_search.h"
#include "engine/recipe/project.h"

namespace runbook {

ProgramText recipe_sources(const std::filesystem::path& root, const std::filesystem::path& recipe) {
  const auto source = lua::project_source(root, recipe.parent_path());
  ProgramText program;
  program.recipe = recipe_name({root, {}}, recipe);
  program.files[program.recipe] = read_file(recipe);
  std::vector<std::string> unread = {program.recipe};
  while (!unread.empty()) {
    const std::vector<lua::RequiredModule> all = lua::find_required(program.files[unread.back()]);
    unread.pop_back();
    for (const lua::RequiredModule& required : all) {
      for (const std::string& file : lua::library_files(root, program.recipe, required.name)) {
        if (const std::optional<std::string> text = source(file)) {
          if (program.files.emplace(file, *text).second) {
            unread.push_back(file);
          }
          break;
        }
      }
    }
  }
  return program;
}

bool mentions_run_recipe(const ProgramText& program) {
  return std::ranges::any_of(program.files, [](const auto& file) {
    return file.second.find("run_recipe") != std::string::npos;
  });
}

}  // namespace runbook
