// runbook check: what is certainly wrong in recipes, found before anything runs.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>
#include <tuple>

#include "engine/base/text/shown_text.h"
#include "engine/check/checker.h"
#include "engine/check/recipe_calls.h"
#include "engine/cli/reference/definitions.h"
#include "engine/cli/shared/command.h"
#include "engine/cli/shared/profile.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/module/module.h"
#include "engine/recipe/catalogue.h"
#include "engine/testing/test_module.h"
#include "engine/view/github_command.h"

namespace runbook {

namespace {

namespace fs = std::filesystem;

/// The recipes in a folder; where `list` would not look, say in tests/, all its Lua.
std::vector<fs::path> recipes_in(const fs::path& folder, const Project& project,
                                 const ModuleList& modules) {
  std::vector<fs::path> found;
  for (const CatalogueEntry& entry : read_catalogue(project, modules.all(), folder)) {
    found.push_back(recipe_of_name(project.root, entry.recipe));
  }
  return found.empty() ? recipe_files({folder, {}}) : found;
}

std::vector<fs::path> chosen_recipes(Context& context, const Project& project,
                                     const ModuleList& modules) {
  std::vector<fs::path> chosen;
  const std::vector<std::string> names = context.arguments.all("recipe");
  for (const std::string& name : names) {
    std::error_code hidden;  // then it is not found
    if (fs::is_directory(name, hidden)) {
      const std::vector<fs::path> inside = recipes_in(fs::canonical(name), project, modules);
      chosen.insert(chosen.end(), inside.begin(), inside.end());
    } else {
      chosen.push_back(find_recipe(project, fs::current_path(), name, modules));
    }
  }
  return names.empty() ? recipes_in(project.root, project, modules) : chosen;
}

OrderedJson mistake_json(const Mistake& mistake) {
  OrderedJson json;
  json["file"] = mistake.file;
  json["line"] = mistake.line;
  json["column"] = mistake.column;
  json["code"] = code_text(mistake.code);
  json["message"] = mistake.message;
  json["suggestion"] = nullptr;
  if (!mistake.suggestion.empty()) {
    json["suggestion"] = mistake.suggestion;
  }
  return json;
}

std::string annotation(const Mistake& mistake) {
  const std::string place =
      fmt::format("file={},line={},col={},title={}", github_property(mistake.file), mistake.line,
                  mistake.column, code_text(mistake.code));
  return github_command("error", place, mistake.sentence());
}

std::string mistake_line(const Mistake& mistake) {
  return fmt::format("{}:{}:{}: {} {}\n", plain_text(mistake.file), mistake.line, mistake.column,
                     code_text(mistake.code), one_line(mistake.sentence(), 1000));
}

/// Warnings go to stderr, except as annotations: scripts take any other output for an error.
void print_step_warning(Context& context, OutputFormat format, const StepWarning& warning) {
  if (format == OutputFormat::github) {
    const std::string place = fmt::format("file={},line={},col={}", github_property(warning.file),
                                          warning.line, warning.column);
    context.out.write_command(
        github_command("warning", place, warning.message + "\n" + warning.advice));
    return;
  }
  std::string text = fmt::format("{}:{}:{}: warning: {}\n  ", plain_text(warning.file),
                                 warning.line, warning.column, one_line(warning.message, 1000));
  for (const char c : warning.advice) {
    text += c;
    text += c == '\n' ? "  " : "";
  }
  context.err.write(text + "\n");
}

void print(Context& context, const std::vector<Mistake>& mistakes,
           const std::set<StepWarning>& warnings, std::size_t recipes) {
  const OutputFormat format = output_format(context.arguments, false);
  for (const StepWarning& warning : warnings) {
    print_step_warning(context, format, warning);
  }
  if (format == OutputFormat::json) {
    OrderedJson list = OrderedJson::array();
    for (const Mistake& mistake : mistakes) {
      list.push_back(mistake_json(mistake));
    }
    context.out.write(json_line(list));
    return;
  }
  for (const Mistake& mistake : mistakes) {
    if (format == OutputFormat::github) {
      context.out.write_command(annotation(mistake));
    } else {
      context.out.write(mistake_line(mistake));
    }
  }
  const std::string checked = fmt::format("{} recipe{}", recipes, recipes == 1 ? "" : "s");
  const std::string warned = warnings.empty() ? ""
                                              : fmt::format(" ({} warning{})", warnings.size(),
                                                            warnings.size() == 1 ? "" : "s");
  context.err.write(mistakes.empty()
                        ? fmt::format("{} checked: no problems found{}\n", checked, warned)
                        : fmt::format("{} problem{} in {}{}\n", mistakes.size(),
                                      mistakes.size() == 1 ? "" : "s", checked, warned));
}

/// Appends the recipes that the given ones call. Returns the mistakes in the calls.
std::vector<Mistake> add_called_recipes(const Project& project, const ModuleList& modules,
                                        std::vector<fs::path>& recipes) {
  RecipeCalls calls(project, modules);
  for (const fs::path& recipe : recipes) {
    if (!is_test_file(recipe)) {
      calls.follow(recipe);
    }
  }
  for (const FollowedCall& call : calls.calls()) {
    if (std::ranges::find(recipes, call.recipe) == recipes.end()) {
      recipes.push_back(call.recipe);
    }
  }
  return calls.mistakes();
}

int check(Context& context) {
  const ModuleList& modules = context.modules;
  const Project project = project_of(context.arguments);
  check_configuration(context, project);
  std::vector<fs::path> recipes = chosen_recipes(context, project, modules);
  const std::vector<Mistake> in_calls = add_called_recipes(project, modules, recipes);
  std::vector<Module> modules_of_tests;
  if (std::ranges::any_of(recipes, is_test_file)) {  // declaring all modules is slow
    modules_of_tests = modules.all();
    modules_of_tests.push_back(test_module());
  }
  Checker recipe_checker(project.root, modules, checker_definitions);
  Checker test_checker(project.root, modules_of_tests, checker_definitions);
  std::vector<Mistake> mistakes;
  std::set<std::string> seen;  // several recipes require the same library
  const auto add = [&](const std::vector<Mistake>& found) {
    std::ranges::copy_if(found, std::back_inserter(mistakes), [&](const Mistake& mistake) {
      return seen.insert(fmt::format("{}:{}:{}", mistake.file, mistake.line, mistake.column))
          .second;
    });
  };
  for (const fs::path& recipe : recipes) {
    Checker& checker = is_test_file(recipe) ? test_checker : recipe_checker;
    add(checker.check(recipe));
  }
  add(in_calls);
  if (!in_calls.empty()) {
    std::ranges::stable_sort(
        mistakes, {}, [](const Mistake& one) { return std::tie(one.file, one.line, one.column); });
  }
  for (const std::string& warning : recipe_checker.warnings()) {
    context.warn("check_setup", plain_text(warning));
  }
  print(context, mistakes, recipe_checker.step_warnings(), recipes.size());
  recipe_checker.skip_cleanup();
  test_checker.skip_cleanup();
  return mistakes.empty() ? 0 : code_info(Code::recipe_syntax).exit;
}

}  // namespace

Command check_command() {
  using enum CommandParameter::Count;
  return {"Everyday",
          "check",
          "check recipes for errors without running them",
          {{"recipe", "",
            "a recipe or a directory of recipes (default: all recipes in the project)", many},
           {"-o,--output", "FORMAT", "output format: plain, json or github (annotations)", optional,
            "auto plain json github"},
           kStateParameter},
          check};
}

}  // namespace runbook
