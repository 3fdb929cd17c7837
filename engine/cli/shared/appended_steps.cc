#include "engine/cli/shared/appended_steps.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/temporary_directory.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/shared/recipe_outline.h"
#include "engine/journal/expected_steps.h"
#include "engine/journal/load.h"
#include "engine/session/opened_run.h"
#include "engine/session/run_search.h"
#include "engine/session/stored_recipe.h"

namespace runbook {
namespace {

bool is_inside_project(const std::filesystem::path& name) {
  return name.is_relative() && !name.empty() && *name.lexically_normal().begin() != "..";
}

/// The checker reads only files. Returns nothing for a recipe outside the project.
std::optional<RecipeOutline> outline_of_stored(const SourceTexts& sources,
                                               const std::string& recipe,
                                               const ModuleList& modules) {
  if (!is_inside_project(recipe) || !sources.contains(recipe)) {
    return std::nullopt;
  }
  const TemporaryDirectory copy("runbook-outline");
  for (const auto& [name, text] : sources) {
    if (is_inside_project(name)) {
      std::filesystem::create_directories((copy.path() / name).parent_path());
      write_file_atomically(copy.path() / name, text);
    }
  }
  return outline_recipe({copy.path(), {}}, copy.path() / recipe, modules);
}

}  // namespace

std::vector<std::string> appended_steps(const Project& project, Store& store, const RunRow& row,
                                        const ModuleList& modules) {
  if (static_cast<RunPhase>(row.state) != RunPhase::ok) {
    return {};
  }
  const RunPlace place = place_of(project, store, row);
  RunOptions options;
  options.root = place.root;
  options.recipe = place.recipe;
  const SourceTexts sources = recorded_sources(store, row.id);
  if (edited_sources(options, sources).empty()) {
    return {};
  }
  const std::optional<RecipeOutline> stored =
      outline_of_stored(sources, options.recorded_recipe(), modules);
  RunState reopened = read_run_state(store, row.id);
  reopened.finished = false;
  const RecipeOutline present = outline_recipe(options.project(), place.recipe, modules);
  std::vector<std::string> paths;
  for (const ExpectedSteps::Step& step : expected_steps(present, reopened).steps) {
    if (step.items == 0 && !(stored && names_step(*stored, step.path))) {
      paths.push_back(step.path);
    }
  }
  return paths;
}

std::vector<std::string> without_appended(const RunState& state, std::vector<std::string> reruns,
                                          const std::vector<std::string>& appended) {
  std::erase_if(reruns, [&](const std::string& typed) {
    const auto is_named = [&typed](const std::string& path) { return is_under(path, typed); };
    if (std::ranges::any_of(state.steps, is_named, &StepState::path)) {
      return false;
    }
    if (std::ranges::any_of(appended, is_named)) {
      return true;
    }
    if (const std::string meant = did_you_mean(typed, appended); !meant.empty()) {
      throw Error(Code::step_not_found,
                  fmt::format("the recipe has no new step \"{}\"{}", one_line(typed), meant));
    }
    return false;
  });
  return reruns;
}

}  // namespace runbook
