#include "engine/cli/guesses.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/text/synonyms.h"
#include "engine/cli/shared/command.h"
#include "engine/cli/shared/commands.h"

namespace runbook {
namespace {

struct CommandLineGuess {
  std::string_view words;
  std::string_view hint;
  std::string_view requires_option{};  ///< the hint applies to the commands that have it
};

constexpr auto kGuessedCommands = std::to_array<CommandLineGuess>({
    {"init create scaffold generate --init", "to create a recipe: runbook new FILE"},
    {"lint validate verify vet", "to find mistakes in a recipe: runbook check RECIPE"},
    {"start exec execute apply up play", "to run a recipe: runbook run RECIPE"},
    {"retry continue", "to continue from the failed step: runbook resume"},
    {"restart rerun reset",
     "to repeat one step: runbook resume --rerun STEP\n"
     "to repeat all steps: runbook run RECIPE --restart"},
    {"dry-run dryrun preview diff", "for a dry run: runbook plan RECIPE"},
    {"ls recipes --list -l", "to list recipes: runbook list\nto list runs: runbook runs"},
    {"history ps jobs", "to list runs: runbook runs"},
    {"describe inspect info get steps graph output outputs --show",
     "to see a recipe: runbook show RECIPE\nto see a run and its outputs: runbook show RUN"},
    {"tail watch follow attach", "to follow a run: runbook logs -f"},
    {"abort kill pause terminate",
     "to stop a run and resume it later: runbook stop RUN\nto end it: runbook cancel RUN"},
    {"rollback revert destroy down", "to roll a run back: runbook undo RUN"},
    {"reject", "to reject a gate: runbook deny RUN STEP"},
    {"clean cleanup gc purge rm delete remove", "to delete old runs: runbook prune --help"},
    {"ui web dashboard", "to start the web UI: runbook serve"},
    {"doc docs modules", "to list modules, functions and terms: runbook explain"},
    {"-v -V",
     "to print the version: runbook version\nto show the output of commands: runbook run RECIPE "
     "-v"},
});

constexpr auto kGuessedOptions = std::to_array<CommandLineGuess>({
    {"--ANSWER",
     "replace each --ANSWER with --rerun to run that step again, or with --reuse to keep its old "
     "work",
     "--same"},
    {"--ANSWER",
     "replace --ANSWER with --restart to do all steps again. To finish the unfinished run instead: "
     "runbook resume",
     "--restart"},
    {"--dry-run --dryrun --dry --plan --check --simulate --diff --noop",
     "a dry run exists only for run, resume, undo and prune: runbook plan RECIPE, or runbook "
     "resume --dry-run"},
    {"-n", "for a dry run, use --dry-run", "--dry-run"},
    {"--syntax-check --lint --validate", "to find mistakes in a recipe: runbook check RECIPE"},
    {"--list --list-tasks --list-steps --steps", "to see a recipe: runbook show RECIPE", "--param"},
    {"--only --tags --task --to --stop-at --stop-after",
     "use --until STEP to end early, or --step to confirm each step\n"
     "to repeat one step of a run: runbook resume --rerun STEP",
     "--until"},
    {"--from-step --start-at --start-at-task --start-from",
     "to repeat a run from a step: runbook resume --from STEP\n"
     "to choose the steps of a new run, use --step",
     "--until"},
    {"--skip --skip-step --skip-tags",
     "use --step to choose the steps, or: runbook skip RUN STEP --reason TEXT", "--until"},
    {"--resume --retry", "to continue from the failed step: runbook resume", "--until"},
    {"--force --clean --reset",
     "--restart cancels the unfinished run and repeats all steps; --fresh starts a run beside it",
     "--restart"},
    {"-y --yes --auto-approve --approve-all", "to approve a gate in advance, use --approve STEP",
     "--approve"},
    {"-y --force --auto-approve", "to confirm, use --yes", "--yes"},
    {"--non-interactive --batch", "use --no-input", "--no-input"},
    {"-e --env --var --set --arg --extra-vars",
     "to set a parameter of the recipe, use -p NAME=VALUE", "--param"},
    {"--var-file --vars-file --env-file --values", "to read parameters from a file, use -P FILE",
     "--params-file"},
    {"-j --jobs --parallel --forks",
     "the recipe sets the concurrency: each('name', list, { jobs = 4 }, function(item) … end)",
     "--until"},
    {"-q --quiet --silent", "use --output quiet", "--grace"},
    {"--debug -x", "use --verbose", "--verbose"},
    {"--json --format", "use --output FORMAT, such as --output json", "--output"},
    {"-o --output --html --markdown", "use --format FORMAT, and --file FILE", "--format"},
    {"--no-color", "use --color never", "--color"},
    {"-m --message --comment", "use --reason TEXT", "--reason"},
    {"-m --message --reason", "use --comment TEXT", "--comment"},
    {"-n --tail --lines", "use -f to follow the log, or pipe it to tail", "--follow"},
    {"-w --watch --follow", "to follow a run: runbook logs -f"},
    {"-p --port --host --bind", "use --listen [HOST:]PORT", "--listen"},
    {"--older-than --days", "use --older DURATION", "--older"},
});

bool has_visible_option(const Command& command, std::string_view option) {
  return std::ranges::any_of(command.parameters, [option](const CommandParameter& parameter) {
    return !parameter.is_hidden && parameter.long_name() == option;
  });
}

}  // namespace

Error usage_error(Code code, std::string message, std::string hint) {
  return advised_error(code, std::move(message), {.text = std::move(hint)});
}

std::string_view guessed_command_hint(std::string_view word) {
  for (const CommandLineGuess& guess : kGuessedCommands) {
    if (is_listed_word(word, guess.words)) {
      return guess.hint;
    }
  }
  return {};
}

std::string_view guessed_option_hint(const Command& command, std::string_view option) {
  for (const CommandLineGuess& guess : kGuessedOptions) {
    if (is_listed_word(option, guess.words) &&
        (guess.requires_option.empty() || has_visible_option(command, guess.requires_option))) {
      return guess.hint;
    }
  }
  return {};
}

std::string commands_with_option(std::string_view option) {
  std::vector<std::string_view> names;
  for (const Command& command : all_commands()) {
    if (!command.is_hidden() && has_visible_option(command, option)) {
      names.push_back(command.name);
    }
  }
  return names.empty() ? ""
                       : fmt::format("{} is an option of: {}\n", option, fmt::join(names, ", "));
}

}  // namespace runbook
