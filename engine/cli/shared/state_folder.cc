#include "engine/cli/shared/state_folder.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/installed.h"
#include "engine/base/fs/own_reads.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/commands.h"
#include "engine/module/module.h"
#include "engine/recipe/project_root.h"
#include "engine/recipe/project_store.h"
#include "engine/step/step_log.h"

namespace runbook {

namespace fs = std::filesystem;

namespace {

/// Relative, if it lies under the current folder.
fs::path shortened(const fs::path& path) {
  const fs::path shorter = path.lexically_relative(fs::current_path());
  return shorter.empty() || *shorter.begin() == ".." ? path : shorter;
}

/// Returns the outer project that find_root() has passed over, while the checkout has no runs that
/// it could hide.
std::optional<Project> passed_over_project(const Arguments& arguments, const Project& project) {
  const char* variable = std::getenv("RUNBOOK_STATE");
  const bool names_state = arguments.has("state") || (variable != nullptr && *variable != '\0');
  std::error_code absent;
  if (names_state || project.shared || fs::exists(project.state, absent)) {
    return std::nullopt;
  }
  const std::optional<fs::path> state = outer_state_folder(project.root);
  return state ? std::optional<Project>(Project{state->parent_path(), *state}) : std::nullopt;
}

bool is_outer_recipe(const Project& outer, const Project& checkout, const std::string& name) {
  std::optional<fs::path> recipe = recipe_called(checkout, name, {});
  if (!recipe) {
    recipe = recipe_called(outer, name, {});
  }
  return recipe && lies_below(*recipe, outer.root) && !lies_below(*recipe, checkout.root) &&
         !is_installed(*recipe);
}

/// Returns whether RUNBOOK_STATE would lead a command without --state away from the folder.
bool is_overridden_by_variable(const fs::path& state) {
  const char* variable = std::getenv("RUNBOOK_STATE");
  if (variable == nullptr || *variable == '\0') {
    return false;
  }
  try {
    const Project named = find_project(fs::current_path(), "", variable);
    std::error_code absent;
    return named.shared || fs::weakly_canonical(named.state, absent) / "" !=
                               fs::weakly_canonical(state, absent) / "";
  } catch (const Error&) {
    return true;  // a command without --state would fail
  }
}

}  // namespace

Project project_of(const Arguments& arguments) {
  const char* variable = std::getenv("RUNBOOK_STATE");
  const Project project =
      find_project(fs::current_path(), arguments.has("state") ? arguments.text("state") : "",
                   variable == nullptr ? "" : variable);
  announce_reads_in(project.state);
  const std::optional<Project> outer =
      arguments.has("recipe") ? passed_over_project(arguments, project) : std::nullopt;
  return outer && is_outer_recipe(*outer, project, arguments.text("recipe")) ? *outer : project;
}

Project existing_project(const Arguments& arguments) {
  Project project = project_of(arguments);
  project = passed_over_project(arguments, project).value_or(project);
  if (has_store(project)) {
    return project;
  }
  std::error_code absent;
  if (!fs::is_directory(project.state, absent)) {
    throw Error(Code::run_not_found,
                fmt::format("there are no runs: {} does not exist", project.state.string()),
                "change to the project directory, or specify the state directory with --state DIR");
  }
  throw advised_error(
      Code::run_not_found,
      fmt::format("there are no runs yet: {} has no store", project.state.string()),
      format_advice("start one with {}, or specify another state directory with --state DIR",
                    CommandLine{.command = "run", .words = {"RECIPE"}}));
}

fs::path run_folder(const Project& project, std::string_view run) {
  return project.state / "runs" / run;
}

void update_logs(Store& store, const std::string& run) {
  if (SharedStore* shared = store.shared()) {
    shared->fetch_logs(run);
  }
}

bool takes_state(const Command& command) {
  return std::ranges::any_of(command.parameters, [](const CommandParameter& parameter) {
    return parameter.name == kStateParameter.name;
  });
}

StateOption state_option_for(const Arguments& arguments) {
  const Project project = project_of(arguments);
  if (!arguments.has("state") && (project.shared || std::getenv("RUNBOOK_STATE") == nullptr)) {
    return {};
  }
  const Project found = find_project(fs::current_path(), "", "");
  if (!project.shared && !found.shared && project.state == found.state &&
      !is_overridden_by_variable(project.state)) {
    return {};
  }
  std::vector<std::string_view> commands;
  for (const Command& command : all_commands()) {
    if (takes_state(command)) {
      commands.push_back(command.name);
    }
  }
  return {project.shared ? project.shared->url : shortened(project.state).string(),
          std::move(commands)};
}

LogFile log_files(const Project& project) {
  const fs::path runs = shortened(project.state / "runs");
  return [runs](const std::string& run, std::size_t ordinal, const StepState& step) {
    return (runs / run / "logs" / step_log_name(ordinal, step.path, step.attempts)).string();
  };
}

}  // namespace runbook
