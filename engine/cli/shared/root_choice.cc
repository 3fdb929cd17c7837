#include "engine/cli/shared/root_choice.h"

#include <fmt/core.h>

#include <cstdlib>
#include <optional>
#include <string_view>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/profile.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/recipe/project.h"
#include "engine/recipe/project_root.h"
#include "engine/session/run_options.h"
#include "engine/session/run_search.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

std::optional<fs::path> other_likely_root(const Arguments& arguments, const fs::path& root,
                                          const fs::path& recipe_directory) {
  const char* variable = std::getenv("RUNBOOK_STATE");
  const std::string inherited = variable == nullptr ? "" : variable;
  const fs::path state = arguments.has("state") ? arguments.text("state") : inherited;
  if ((state / "").parent_path().filename() == kStateFolder) {  // that names the root
    return std::nullopt;
  }
  return inner_project(root, fs::current_path(), recipe_directory);
}

/// Returns a remark about the work that a new root would repeat; empty if there is none.
std::string unfinished_run_remark(const Project& project, const fs::path& recipe) {
  try {
    if (!has_store(project)) {
      return {};
    }
    const auto store = open_store(project, OpenMode::read_only);
    const auto run = RecipeRuns(project, *store, recipe).newest({.states = unfinished_states()});
    return run ? fmt::format("; run {} of this recipe is unfinished there", run->id) : "";
  } catch (const Error& error) {
    return "; " + error.message;
  }
}

/// Unlike output_format(), this also accepts the formats of a dry run.
std::string typed_format(const Arguments& arguments) {
  const std::vector<std::string> formats = arguments.all("output");
  return formats.empty() ? "" : formats.back();
}

}  // namespace

void choose_root(Context& context) {
  const Arguments& arguments = context.arguments;
  // These options refer to the existing runs, or promise not to prompt.
  for (const char* option : {"continue", "once-for", "restart", "dry-run", "yes"}) {
    if (arguments.has(option)) {
      return;
    }
  }
  const std::string format = typed_format(arguments);
  if (!can_ask(arguments) || format == "json" || format == "quiet") {
    return;
  }
  const Project project = project_of(arguments);
  const std::optional<fs::path> recipe =
      project.root == fs::current_path()
          ? std::nullopt
          : recipe_called(project, arguments.text("recipe"), context.modules.all());
  const std::optional<fs::path> inner =
      recipe ? other_likely_root(arguments, project.root, recipe->parent_path()) : std::nullopt;
  if (!inner) {
    return;
  }
  context.err.write(plain_text(fmt::format(
      "Which directory is the project root? Commands and relative paths start there.\n"
      "  [1] {}\n      the current root{}\n"
      "  [2] {}\n      a new root, which starts without the existing runs and "
      "deployments\n",
      project.root.string(), unfinished_run_remark(project, *recipe), inner->string())));
  for (;;) {
    const std::string answer =
        ask_line(context, "Your answer is saved. 1, 2 or [q]uit: ").value_or("q");
    if (answer == "1") {
      keep_in_project(project.root, *inner);
      return;
    }
    if (answer == "2") {
      make_state_folder(*inner / kStateFolder);
      return;
    }
    if (answer == "q" || answer == "quit") {
      return;
    }
  }
}

std::string root_warning(const Arguments& arguments, const fs::path& root,
                         const fs::path& recipe_directory) {
  const std::optional<fs::path> inner = other_likely_root(arguments, root, recipe_directory);
  if (!inner) {
    return {};
  }
  return fmt::format(
      "commands run in the project root {}, not in {}. If that is intended, start runs from the "
      "root. Otherwise end the unfinished runs, and create a new root, which starts without the "
      "existing runs and deployments: mkdir {}",
      root.string(), inner->string(), shell_word((*inner / kStateFolder).string()));
}

void reject_ambiguous_root(const Arguments& arguments, const RunOptions& options) {
  const fs::path& root = options.root;
  const std::optional<fs::path> inner =
      other_likely_root(arguments, root, options.recipe.parent_path());
  if (!inner) {
    return;
  }
  const auto make = [](const fs::path& directory) {
    return shell_line("mkdir -p " + shell_word(directory.string()));
  };
  throw answered_error(
      Code::ambiguous_root,
      fmt::format("commands would run in the project root {}, not in {}. Choose a root, and repeat "
                  "your command",
                  root.string(), inner->string()),
      {{"to keep the outer root" + unfinished_run_remark(project_of(arguments), options.recipe),
        {make(subdirectory_marker(root, *inner))}},
       {"to create a new root, which starts without the existing runs and deployments",
        {make(*inner / kStateFolder)}}});
}

void announce_project(Context& context, const RunOptions& options) {
  const std::string format = typed_format(context.arguments);
  if (format == "json" || format == "quiet") {
    return;
  }
  if (options.root != fs::current_path()) {
    context.err.write(plain_text("Project root: " + options.root.string()) + "\n");
  }
  note_ignored_configuration(context, options.root);
}

void suggest_outer_store(const Arguments& arguments, Error& error) {
  if (error.code != Code::run_not_found || arguments.has("state")) {
    return;
  }
  if (const std::optional<fs::path> outer = outer_state_folder(project_of(arguments).root)) {
    error.hint =
        fmt::format("{}\nfor the runs of the enclosing project, add --state {}",
                    error.hint.empty() ? code_info(error.code).hint : std::string_view(error.hint),
                    shell_word(outer->string()));
  }
}

}  // namespace runbook
