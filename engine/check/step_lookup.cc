#include "engine/check/step_lookup.h"

#include "engine/base/file.h"
#include "engine/base/path.h"
#include "engine/check/analyser.h"
#include "engine/lua/lexer.h"
#include "engine/lua/library_search.h"
#include "engine/recipe/project.h"

namespace runbook {
namespace {

/// Returns the source of the recipe and of every library that it requires, directly or not.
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

}  // namespace

StepLookup look_up_step(const std::filesystem::path& root, const std::filesystem::path& recipe,
                        const std::string& path, const std::set<std::string>& seen) {
  std::set<std::string> with_ancestors;
  for (std::string_view step : seen) {
    for (; !step.empty(); step = parent_path(step)) {
      with_ancestors.emplace(step);
    }
  }
  return Analyser().find_step(recipe_sources(root, recipe), path, with_ancestors);
}

}  // namespace runbook
