// CLI11 knows only the command that was asked for: building all of them would cost every start.

#include "engine/cli/parse.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include <CLI/CLI.hpp>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/guesses.h"
#include "engine/cli/shared/command_help.h"
#include "engine/lua/syntax_hints.h"

namespace runbook {

namespace {

constexpr std::string_view kMark = "--";  ///< all that is behind it are arguments

/// One declared parameter and where CLI11 puts what was typed for it.
struct Slot {
  const CommandParameter* parameter;
  std::vector<std::string> values;
  bool set = false;
};

void declare(CLI::App& app, Slot& slot) {
  const CommandParameter& parameter = *slot.parameter;
  const std::string name(parameter.name);
  if (parameter.is_switch()) {
    app.add_flag(name, slot.set);
    return;
  }
  CLI::Option* option = app.add_option(name, slot.values);
  const bool many = parameter.count == CommandParameter::Count::many;
  if (many && !parameter.is_option()) {
    option->expected(0, CLI::detail::expected_max_vector_size);
  } else {
    // One value each time it is given: a greedy `-p a=1 deploy.lua` would swallow the recipe.
    option->expected(1)->allow_extra_args(false);
  }
  option->type_name(std::string(parameter.value));
  option->multi_option_policy(many ? CLI::MultiOptionPolicy::TakeAll
                                   : CLI::MultiOptionPolicy::Throw);
  option->required(parameter.count == CommandParameter::Count::required);
}

/// CLI11 compares each new option with all others, so options that cannot occur are not declared.
bool is_needed(const CommandParameter& parameter, const std::vector<std::string>& arguments) {
  if (!parameter.is_option() || parameter.count == CommandParameter::Count::required) {
    return true;
  }
  return std::ranges::any_of(arguments, [&parameter](const std::string& word) {
    if (word.starts_with(kMark)) {
      return word.starts_with(parameter.long_name());
    }
    const bool has_short_name = parameter.name != parameter.long_name();
    return word.starts_with('-') && has_short_name;
  });
}

bool has_arguments(const Command& command) {
  return std::any_of(command.parameters.begin(), command.parameters.end(),
                     [](const CommandParameter& parameter) { return !parameter.is_option(); });
}

/// Returns a hint for a word that may have been meant as a recipe's parameter.
std::string parameter_hint(const Command& command) {
  const bool has_parameters = std::ranges::any_of(
      command.parameters,
      [](const CommandParameter& parameter) { return parameter.long_name() == "--param"; });
  return has_parameters ? "to set a parameter of the recipe, use -p NAME=VALUE\n" : "";
}

bool requires_run(const Command& command) {
  return std::ranges::any_of(command.parameters, [](const CommandParameter& parameter) {
    return (parameter.name == "run" && parameter.count == CommandParameter::Count::required) ||
           (!parameter.is_option() && parameter.value == "RUN");
  });
}

std::string command_usage_hint(const Command& command) {
  const std::string usage = fmt::format("{}", fmt::join(usage_lines(command), "\nusage: "));
  return fmt::format("usage: {}\n{}details: runbook {} --help", usage,
                     requires_run(command) ? "to find RUN: runbook runs\n" : "", command.name);
}

[[noreturn]] void refuse_argument(const Command& command, const std::string& word) {
  throw usage_error(Code::usage, fmt::format("{}: unexpected argument \"{}\"", command.name, word),
                    parameter_hint(command) + command_usage_hint(command));
}

[[noreturn]] void refuse_option(const Command& command, const std::string& word) {
  const std::string name = word.substr(0, word.find('='));
  const std::string message = fmt::format("{} has no option {}", command.name, name);
  // Before typos: a similar option may act where the guessed one would only look.
  if (const std::string_view hint = guessed_option_hint(command, name); !hint.empty()) {
    throw usage_error(Code::unknown_option, message, std::string(hint));
  }
  // Names are compared without their dashes, which would make all short ones look similar.
  std::vector<std::string_view> known;
  for (const CommandParameter& parameter : command.parameters) {
    if (parameter.is_option() && !parameter.is_hidden) {
      known.push_back(parameter.long_name().substr(kMark.size()));
    }
  }
  const std::string bare = name.starts_with(kMark) ? name.substr(kMark.size()) : "";
  std::string_view meant = closest_match(bare, known);
  meant = meant.empty() ? only_match(bare, known) : meant;
  if (!meant.empty()) {
    throw usage_error(Code::unknown_option, fmt::format("{}; did you mean --{}?", message, meant),
                      fmt::format("runbook {} --help", command.name));
  }
  const bool may_be_argument = bare.empty() && has_arguments(command);
  throw usage_error(
      Code::unknown_option, message,
      commands_with_option(name) + parameter_hint(command) +
          (may_be_argument ? "put -- before arguments that start with a dash\n" : "") +
          command_usage_hint(command));
}

/// What no parameter took. CLI11 leaves the mark "--" there as well.
void refuse_extra(const Command& command, const std::vector<std::string>& extra) {
  const auto mark = std::find(extra.begin(), extra.end(), kMark);
  const auto option = std::find_if(extra.begin(), mark, [](const std::string& word) {
    return word.starts_with('-') && word.size() > 1;
  });
  if (option != mark) {
    refuse_option(command, *option);
  }
  for (auto word = extra.begin(); word != extra.end(); ++word) {
    if (word != mark) {
      refuse_argument(command, *word);
    }
  }
}

/// In `runbook run backup.sh --all`, the mistake is the script and not its arguments.
void explain_script_arguments(const std::deque<Slot>& slots, Error& error) {
  for (const Slot& slot : slots) {
    if (slot.parameter->long_name() != "recipe" || slot.values.empty()) {
      continue;
    }
    if (std::string hint = lua::conversion_hint(slot.values.front()); !hint.empty()) {
      set_decision(error, {.text = std::move(hint)});
    }
  }
}

void check_choice(const Command& command, const CommandParameter& parameter,
                  const std::string& value) {
  const std::vector<std::string_view> words = parameter.choice_words();
  if (words.empty() || std::find(words.begin(), words.end(), value) != words.end()) {
    return;
  }
  throw Error(Code::usage, fmt::format("{}: {} must be one of {}, not \"{}\"{}", command.name,
                                       parameter.long_name(), fmt::join(words, ", "), value,
                                       did_you_mean(value, words)));
}

/// An empty step name is usually an unset shell variable. It would match every step, or none.
void check_step_name(const Command& command, const CommandParameter& parameter,
                     const std::string& value) {
  if (parameter.value == "STEP" && value.empty()) {
    throw Error(Code::usage,
                fmt::format("{}: {} needs the name of a step, but its value is empty", command.name,
                            parameter.long_name()),
                "specify a step; if the value comes from a shell variable, check that it is set");
  }
}

/// A shell does not expand ~ in --to=~/keys.
std::string with_home_directory(const CommandParameter& parameter, std::string value) {
  if ((parameter.value != "FILE" && parameter.value != "DIR") || !starts_at_home(value)) {
    return value;
  }
  try {
    return local_path(value, ".", parameter.long_name()).string();
  } catch (const Error& error) {
    throw Error(Code::usage, error.message, error.hint);
  }
}

}  // namespace

Parsed parse(const Command& command, const std::vector<std::string>& arguments) {
  CLI::App app(std::string(command.summary), "runbook " + std::string(command.name));
  app.allow_extras();
  std::deque<Slot> slots;
  for (const CommandParameter& parameter : command.parameters) {
    if (is_needed(parameter, arguments)) {
      declare(app, slots.emplace_back(Slot{&parameter, {}, false}));
    }
  }
  Parsed parsed;
  try {
    app.parse(std::vector<std::string>(arguments.rbegin(), arguments.rend()));
  } catch (const CLI::CallForHelp&) {
    parsed.help = command_help(command);
    if (has_arguments(command)) {
      parsed.help += "\nPut -- before arguments that start with a dash.\n";
    }
    return parsed;
  } catch (const CLI::ParseError& error) {
    throw usage_error(Code::usage, fmt::format("{}: {}", command.name, error.what()),
                      command_usage_hint(command));
  }
  try {
    refuse_extra(command, app.remaining());
  } catch (Error& error) {
    explain_script_arguments(slots, error);
    throw;
  }
  for (Slot& slot : slots) {
    std::string name(slot.parameter->long_name());
    name.erase(0, slot.parameter->is_option() ? 2 : 0);
    for (std::string& value : slot.values) {
      check_choice(command, *slot.parameter, value);
      check_step_name(command, *slot.parameter, value);
      parsed.arguments.add(name, with_home_directory(*slot.parameter, std::move(value)));
    }
    if (slot.set) {
      parsed.arguments.add(name, "true");
    }
  }
  return parsed;
}

}  // namespace runbook
