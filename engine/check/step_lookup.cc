#include "engine/check/step_lookup.h"

#include <fmt/core.h>

#include <string_view>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/check/analyser.h"
#include "engine/check/recipe_sources.h"
#include "engine/recipe/project.h"

namespace runbook {
namespace {

/// Returns the sources of the recipe, and of the recipes that it calls by their file names.
ProgramText sources_with_children(Analyser& analyser, const Project& project,
                                  const std::filesystem::path& recipe) {
  ProgramText all = recipe_sources(project.root, recipe);
  std::vector<std::filesystem::path> unread = {recipe};
  std::set<std::filesystem::path> reached = {recipe};
  while (!unread.empty() && mentions_run_recipe(all)) {
    const std::filesystem::path caller = unread.back();
    unread.pop_back();
    const ProgramText own = recipe_sources(project.root, caller);
    all.files.insert(own.files.begin(), own.files.end());
    for (const WrittenCall& call : analyser.find_calls(own)) {
      std::filesystem::path child;
      try {
        child = find_recipe(project, caller.parent_path(), call.recipe);
      } catch (const Error&) {
        continue;  // it may be the name in a header; any step below such a call is accepted
      }
      all.children[fmt::format("{}:{}", call.file, call.recipe)] = recipe_name(project, child);
      if (reached.insert(child).second) {
        unread.push_back(child);
      }
    }
  }
  return all;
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
  Analyser analyser;
  const ProgramText program = sources_with_children(analyser, {root, {}}, recipe);
  return analyser.find_step(program, path, with_ancestors);
}

}  // namespace runbook
