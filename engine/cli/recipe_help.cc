#include "engine/cli/recipe_help.h"

#include <fmt/core.h>

#include <filesystem>

#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/parse.h"
#include "engine/cli/shared/commands.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/recipe/project.h"

namespace runbook {

bool describe_recipe(const Command& command, std::vector<std::string> words, Context& context) {
  if (command.name != "run" && command.name != "plan") {
    return false;
  }
  std::erase_if(words, [](const std::string& word) { return word == "--help" || word == "-h"; });
  Arguments arguments;
  try {
    arguments = parse(command, words).arguments;
    if (!arguments.has("recipe")) {
      return false;
    }
    arguments.add("run", find_recipe(project_of(arguments), std::filesystem::current_path(),
                                     arguments.text("recipe"), context.modules)
                             .string());
    arguments.add("output", "plain");
    Context shown{arguments,   context.clock,   context.out,
                  context.err, context.modules, state_option_for(arguments)};
    find_command("show")->run(shown);
  } catch (const Error& error) {
    if (arguments.has("recipe")) {  // otherwise the command's help explains the mistake
      context.err.write(
          fmt::format("note: cannot describe the recipe: {}\n", plain_text(error.message)));
    }
    return false;
  }
  context.out.write(
      fmt::format("\nFor the options of the command: runbook {} --help\n", command.name));
  return true;
}

}  // namespace runbook
