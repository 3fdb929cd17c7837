#include "engine/cli/cli.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>

#include <boost/system/system_error.hpp>

#include "engine/base/error.h"
#include "engine/base/library_error.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/completion/complete.h"
#include "engine/cli/front_page.h"
#include "engine/cli/guesses.h"
#include "engine/cli/parse.h"
#include "engine/cli/recipe_help.h"
#include "engine/cli/shared/commands.h"
#include "engine/cli/shared/help.h"
#include "engine/cli/shared/root_choice.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/io/process/first_process.h"
#include "engine/session/answer_obstacles.h"
#include "engine/view/errors/decision_cards.h"
#include "engine/view/errors/failure_card.h"
#include "engine/web/actions/command_process.h"

namespace runbook {

namespace {

bool looks_like_recipe(const std::string& word) {
  std::error_code missing;
  return word.ends_with(".lua") ||
         (word.find('/') != std::string::npos && !word.starts_with('-')) ||
         (!word.starts_with('-') && std::filesystem::is_regular_file(word, missing));
}

[[noreturn]] void refuse_command(const std::string& word) {
  const std::string guessed(guessed_command_hint(word));
  if (word.starts_with('-')) {
    throw usage_error(
        Code::unknown_option, fmt::format("unexpected option {} before the command", word),
        guessed.empty() ? "options come after the command: runbook COMMAND " + word : guessed);
  }
  std::vector<std::string_view> names;
  for (const Command& command : all_commands()) {
    if (!command.is_hidden()) {
      names.push_back(command.name);
    }
  }
  const std::string meant = guessed.empty() ? did_you_mean(word, names) : "";
  throw usage_error(
      Code::usage, fmt::format("unknown command \"{}\"{}", word, meant),
      guessed.empty() && meant.empty()
          ? "to run a recipe: runbook run RECIPE\nto list the commands: runbook --help"
          : guessed);
}

/// `help`, `help COMMAND`, `help TOPIC` and --version as the commands they mean; nullptr: none of
/// them.
const Command* translated(std::vector<std::string>& arguments) {
  const std::string first = arguments.front();
  if (first == "--version") {
    return find_command("version");
  }
  if (first == "help" && arguments.size() > 1) {
    const Command* command = find_command(arguments[1]);
    if (command == nullptr) {
      return find_command("explain");
    }
    arguments = {first, "--help"};
    return command;
  }
  return nullptr;
}

/// The command that is meant; what is left in `arguments` are its own.
const Command& chosen_command(std::vector<std::string>& arguments) {
  const Command* command = translated(arguments);
  if (command == nullptr) {
    command = find_command(arguments.front());
  }
  if (command != nullptr) {
    arguments.erase(arguments.begin());
    return *command;
  }
  if (!looks_like_recipe(arguments.front())) {
    refuse_command(arguments.front());
  }
  return *find_command("run");
}

/// Returns false for other errors, and for the formats that scripts read.
bool print_stop(Context& context, const Error& error) {
  const Arguments& arguments = context.arguments;
  const std::string output = arguments.has("output") ? arguments.text("output") : "";
  if (!is_stop_error(error) || output == "json" || output == "quiet" || output == "markdown") {
    return false;
  }
  Style style = screen_style(arguments, output_format(arguments, true));
  style.width = style.framed ? context.err.size().columns : 0;
  context.err.write(rejection_card(error, style, context.state_option, can_ask(arguments)));
  return true;
}

/// Tells `state_option` as soon as it is known: also the error that is thrown needs it.
int dispatch(std::vector<std::string> arguments, Clock& clock, TextStream& out, TextStream& err,
             const ModuleList& modules, StateOption& state_option) {
  const bool is_from_web = !arguments.empty() && arguments.front() == "__web";
  const bool follows_answer = is_from_web && arguments.back() == kAfterAnswerArgument;
  if (is_from_web) {
    arguments = web::receive_command();
  }
  const Arguments none;
  Context bare{none, clock, out, err, modules};
  if (arguments.empty()) {
    bare.state_option = state_option = state_option_for(none);
    return front_page(bare);
  }
  const std::string& first = arguments.front();
  const bool is_help = first == "--help" || first == "-h" || first == "help";
  if (is_help && (arguments.size() == 1 || arguments[1] == "--help")) {
    out.write(overview());
    return 0;
  }
  if (first == "__complete") {
    return complete(bare, {arguments.begin() + 1, arguments.end()});
  }
  const Command& command = chosen_command(arguments);
  Parsed parsed = parse(command, arguments);
  if (!parsed.help.empty()) {
    if (!describe_recipe(command, arguments, bare)) {
      out.write(parsed.help);
    }
    return 0;
  }
  if (is_from_web) {
    parsed.arguments.add(kFromWebArgument, "true");
  }
  if (follows_answer) {
    parsed.arguments.add(kAfterAnswerArgument, "true");
  }
  if (takes_state(command) && command.name != "store") {  // its hints can refer to two stores
    state_option = state_option_for(parsed.arguments);
  }
  if (parsed.arguments.has("verbose") && command.name != "plan" &&
      !parsed.arguments.has("dry-run")) {
    state_option.keep_verbose();
  }
  const bool is_data = parsed.arguments.has("output") && parsed.arguments.text("output") == "json";
  if (in_github() && !is_data) {
    out.guard_commands();  // what programs printed may be a command to GitHub's runner
  }
  Context context{parsed.arguments, clock, out, err, modules, state_option};
  try {
    return command.run(context);
  } catch (Error& error) {
    suggest_outer_store(parsed.arguments, error);
    if (is_from_web || !print_stop(context, error)) {
      throw;
    }
    return code_info(error.code).exit;
  }
}

/// Prints what a library threw and nobody caught; returns the exit code.
int report(const std::exception& error, TextStream& err, const StateOption& state_option) {
  const auto* system = dynamic_cast<const boost::system::system_error*>(&error);
  const bool is_limit =
      system != nullptr && system->code() == boost::system::errc::too_many_files_open;
  if (is_limit) {
    err.write(error_lines(Error(Code::spawn_failed, "the limit on open files is too low",
                                "run ulimit -n 1024, then repeat the command"),
                          state_option));
    return code_info(Code::program_not_found).exit;  // as for all that is missing here
  }
  const Error own = error_of(error);
  err.write(error_lines(own, state_option));
  return code_info(own.code).exit;
}

}  // namespace

int cli_main(const std::vector<std::string>& arguments, const ModuleList& modules) {
  leave_first_process();
  // A reader that went away must not end a run: writes fail instead, and switch the view off.
  std::signal(SIGPIPE, SIG_IGN);
  SystemClock clock;
  TextStream out(STDOUT_FILENO);
  TextStream err(STDERR_FILENO);
  if (in_github()) {
    err.guard_commands();  // what an error says may come from anywhere
  }
  int exit = 0;
  StateOption state_option;
  try {
    exit = dispatch(arguments, clock, out, err, modules, state_option);
  } catch (const QuestionSignal& received) {
    std::raise(received.number);
    exit = 128 + received.number;  // the first process of a container survives that
  } catch (const Error& error) {
    err.write(error_lines(error, state_option));
    exit = code_info(error.code).exit;
  } catch (const std::exception& error) {
    exit = report(error, err, state_option);
  }
  if (exit == 0 && out.failure() != 0 && out.failure() != EPIPE) {
    err.write(
        fmt::format("error: cannot write to standard output: {}\n", std::strerror(out.failure())));
    return 1;
  }
  return exit;
}

}  // namespace runbook
