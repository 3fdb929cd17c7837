#include "engine/cli/front_page.h"

#include <fmt/format.h>

#include "engine/base/error.h"
#include "engine/base/fs/installed.h"
#include "engine/cli/commands/list.h"
#include "engine/cli/shared/columns.h"
#include "engine/cli/shared/help.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/recipe/catalogue.h"
#include "engine/session/run_search.h"

namespace runbook {

namespace {

constexpr std::size_t kShown = 10;

std::string first_recipe_lines(const Context& context) {
  return fmt::format(
      "\nThis project has no recipes yet. To get started:\n"
      "  {}   # creates a short recipe and its test\n  {}\n",
      context.state_option.line({.command = "new", .words = {"hello.lua"}}),
      context.state_option.line({.command = "run", .words = {"hello.lua"}}));
}

std::string rest_line(std::size_t count, const std::string& command) {
  return count <= kShown ? "" : fmt::format("  ... and {} more: {}\n", count - kShown, command);
}

std::string unfinished_lines(const Context& context, const Project& project) {
  if (!has_store(project)) {
    return {};
  }
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_only);
  std::string lines;
  const RunFilter unfinished{.states = unfinished_states(), .limit = kShown};
  for (const RunRow& row : store->select_runs(unfinished)) {
    lines += run_line(*store, row, listed_driver(*store, row), context.clock.now(), "  ");
  }
  const std::size_t count = store->count_runs(unfinished);
  return lines + rest_line(count, context.state_option.line({"runs"}));
}

std::string recipe_lines(const Context& context, const Project& project) {
  std::vector<CatalogueEntry> entries =
      listing_of(read_catalogue(project, context.modules.all())).recipes;
  const std::size_t count = entries.size();
  entries.resize(std::min(count, kShown));
  return catalogue_lines(entries, "  ", columns_of(context.out)) +
         rest_line(count, context.state_option.line({"list"}));
}

std::string installed_line(const Context& context) {
  return installed_folder().empty()
             ? ""
             : fmt::format("\nTo see the recipes that are installed with runbook, run: {}\n",
                           context.state_option.line({"list"}));
}

}  // namespace

int front_page(Context& context) {
  const Project project = project_of(context.arguments);
  const std::string unfinished = unfinished_lines(context, project);
  const std::string recipes = recipe_lines(context, project);
  if (unfinished.empty() && recipes.empty()) {
    context.err.write(short_help() + first_recipe_lines(context) + installed_line(context));
    return code_info(Code::usage).exit;
  }
  context.out.write(short_help());
  if (!unfinished.empty()) {
    context.out.write(fmt::format("\nUnfinished runs ({} shows the cause and the next command)\n",
                                  context.state_option.line({"status", "RUN"})));
    context.out.write(unfinished);
  }
  if (!recipes.empty()) {
    context.out.write(
        fmt::format("\nRecipes ({}, {})\n", context.state_option.line({"show", "RECIPE"}),
                    context.state_option.line({.command = "run", .words = {"RECIPE"}})));
    context.out.write(recipes);
  }
  context.out.write(installed_line(context));
  context.out.write("\nTo write your own recipe, start with: runbook new hello.lua\n");
  return 0;
}

}  // namespace runbook
