#include "engine/cli/shared/recipe_outline.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/check/checker.h"
#include "engine/cli/reference/definitions.h"
#include "engine/recipe/header_reader.h"

namespace runbook {
namespace {

class RecipeOutliner {
 public:
  RecipeOutliner(const Project& project, const ModuleList& modules, RecipeOutline& outline)
      : project_(project),
        modules_(modules),
        outline_(outline),
        checker_(project.root, modules.all(), checker_definitions) {}

  void add_recipe(const std::filesystem::path& recipe, const RecipeOutline::Step& parent) {
    if (!callers_.insert(recipe).second) {
      note_gap("a recipe calls itself at " + parent.site);
      return;
    }
    try {
      for (const EffectSite& site : checker_.effect_sites(recipe, true)) {
        if (site.primitive == EffectSite::kUnfollowed) {
          note_gap("only a run can follow the code at " + site.site);
        } else if (site.primitive == EffectSite::kFinally) {
          outline_.has_finally = true;
        } else if (site.primitive == "run_recipe") {
          add_called_recipe(recipe, site, parent);
        } else if (!site.is_effect()) {
          add_step(step_at(site, parent));
        }
      }
    } catch (const Error& error) {
      note_gap(error.message);
    }
    callers_.erase(recipe);
  }

  void skip_cleanup() { checker_.skip_cleanup(); }

 private:
  static RecipeOutline::Step step_at(const EffectSite& site, const RecipeOutline::Step& parent) {
    RecipeOutline::Step step{join_path(parent.path, site.arguments), site.primitive, site.site};
    std::istringstream approvers(site.approvers);
    for (std::string name; std::getline(approvers, name);) {
      step.approvers.push_back(name);
    }
    step.excludes_starter = site.excludes_starter;
    return step;
  }

  void add_step(RecipeOutline::Step step) {
    // Computed names that look equal are usually different steps.
    const bool is_repeated = !outline_.steps.empty() && outline_.steps.back().path == step.path &&
                             outline_.steps.back().site == step.site;
    if (listed_.insert(step.path).second ||
        (last_segment(step.path).find("…") != std::string_view::npos && !is_repeated)) {
      outline_.steps.push_back(std::move(step));
    }
  }

  void add_called_recipe(const std::filesystem::path& caller, EffectSite site,
                         const RecipeOutline::Step& parent) {
    try {
      const auto child = find_recipe(project_, caller.parent_path(), site.recipe, modules_);
      if (site.arguments.empty() || site.arguments.ends_with('/')) {
        std::string name =
            read_recipe_file(project_.root, child, modules_).header.value_or(Header()).name;
        std::ranges::replace(name, '/', ':');
        site.arguments += name.empty() ? child.stem().string() : name;
      }
      add_recipe(child, step_at(site, parent));
    } catch (const Error& error) {
      note_gap(site.site + ": " + error.message);
    }
  }

  void note_gap(const std::string& why) {
    if (outline_.gap.empty()) {
      outline_.gap = why;
    }
  }

  const Project& project_;
  const ModuleList& modules_;
  RecipeOutline& outline_;
  Checker checker_;
  std::set<std::filesystem::path> callers_;
  std::set<std::string> listed_;
};

}  // namespace

RecipeOutline outline_recipe(const Project& project, const std::filesystem::path& recipe,
                             const ModuleList& modules) {
  RecipeOutline outline;
  RecipeOutliner(project, modules, outline).add_recipe(recipe, {});
  return outline;
}

RecipeOutline outline_of_run(const Project& project, Store& store, const RunRow& row,
                             const RunState& state, const ModuleList& modules) {
  if (!expects_more_steps(state)) {
    return {};
  }
  const RunPlace place = place_of(project, store, row);
  const Project owner{place.root, project.state};
  RecipeOutline outline;
  RecipeOutliner outliner(owner, modules, outline);
  outliner.skip_cleanup();  // a command outlines one run
  outliner.add_recipe(place.recipe, {});
  return outline;
}

FindExpectedSteps expected_steps_finder(Project project, std::filesystem::path recipe,
                                        ModuleList modules) {
  return [project = std::move(project), recipe = std::move(recipe), modules = std::move(modules),
          outline = std::make_shared<std::optional<RecipeOutline>>()](const RunState& state) {
    if (!*outline) {
      *outline = outline_recipe(project, recipe, modules);
    }
    return expected_steps(**outline, state);
  };
}

void enable_outline(RunOptions& options, const ModuleList& modules) {
  options.outline = [project = options.project(), recipe = options.recipe, modules] {
    return outline_recipe(project, recipe, modules);
  };
}

}  // namespace runbook
