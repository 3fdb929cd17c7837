#include "engine/cli/shared/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "engine/advice/suggested_commands.h"
#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/fs/installed.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/cluster_options.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/dry_run.h"
#include "engine/cli/shared/notifier.h"
#include "engine/cli/shared/recipe_outline.h"
#include "engine/cli/shared/root_choice.h"
#include "engine/cli/shared/run_check.h"
#include "engine/cli/shared/state_warnings.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/shared/typed_steps.h"
#include "engine/journal/load.h"
#include "engine/journal/rewind.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/recipe/profile.h"
#include "engine/runner/runner.h"
#include "engine/session/answer_obstacles.h"
#include "engine/session/held_runs.h"
#include "engine/session/repeated_command.h"
#include "engine/session/session_options.h"
#include "engine/testing/served_mocks.h"
#include "engine/view/formats/github.h"
#include "engine/view/formats/jsonl.h"
#include "engine/view/formats/plain.h"
#include "engine/view/formats/quiet.h"
#include "engine/view/formats/tree.h"
#include "engine/view/github_command.h"

namespace runbook {

namespace {

/// Reads a typed option into its member of RunOptions.
struct OptionReader {
  const Arguments& arguments;
  std::string_view name;

  void read(bool& value) const { value = arguments.has(name); }
  void read(std::string& value) const { value = arguments.text(name); }
  void read(std::vector<std::string>& values) const { values = arguments.all(name); }
  template <typename Duration>
  void read(Duration& value) const {
    value = parse_duration(arguments.text(name));
  }
};

void read_option_table(const Arguments& arguments, RunOptions& options) {
  for (const SessionOption& option : session_option_table()) {
    if (!option.flag.empty() && arguments.has(option.flag.substr(2))) {
      const OptionReader reader{arguments, option.flag.substr(2)};
      std::visit([&](auto member) { reader.read(options.*member); }, option.member);
    }
  }
}

void check_given_answers(const Arguments& arguments, const RunOptions& options) {
  for (const std::string& answer : options.answers) {
    const std::size_t dot = answer.find('.');
    if (dot == 0 || dot == std::string::npos || answer.find('=', dot) == std::string::npos) {
      throw Error(Code::usage, "--answer must have the form STEP.FIELD=VALUE");
    }
  }
  if (options.confirm_steps && !can_ask(arguments)) {
    throw Error(Code::usage, "--step prompts before each step, but input is not interactive",
                "remove --step, or run the command in a terminal");
  }
  check_conflict_options(options);
}

/// Throws Error(step_not_found) unless each name is a step of the run, or contains one.
void require_run_steps(Store& store, const std::string& run,
                       const std::vector<std::string>& names) {
  const RunState state = names.empty() ? RunState() : read_run_state(store, run);
  for (const std::string& name : names) {
    const auto is_named = [&name](const StepState& step) { return is_under(step.path, name); };
    if (name.empty() || std::ranges::none_of(state.steps, is_named)) {
      refuse_step(state, name);
    }
  }
}

std::unique_ptr<View> make_view(OutputFormat format, ViewOutput output) {
  switch (format) {
    case OutputFormat::json:
      return make_jsonl_view(std::move(output));
    case OutputFormat::quiet:
      return make_quiet_view(std::move(output));
    case OutputFormat::tree:
      return make_tree_view(std::move(output));
    case OutputFormat::github:
      return make_github_view(std::move(output));
    case OutputFormat::plain:
      break;
  }
  return make_plain_view(std::move(output));
}

}  // namespace

std::vector<CommandParameter> session_parameters(std::vector<CommandParameter> own) {
  using enum CommandParameter::Count;
  const std::initializer_list<CommandParameter> shared{
      {"-p,--param", "NAME=VALUE", "set a recipe parameter", many},
      {"-P,--params-file", "FILE",
       "read parameters from a JSON, YAML, TOML or env file (- for standard input)", many},
      {"--profile", "PROFILE",
       "use the parameters, secrets and notifications of this profile in runbook.yaml", optional},
      {"-v,--verbose", "",
       "show every line that commands print; in a dry run, show the content of new and deleted "
       "objects, repeated calls, log lines and the commands that were executed",
       optional},
      kStateParameter,
      {"-o,--output", "FORMAT",
       "output format: auto, tree, plain, github, json (one event per line) or quiet", optional,
       "auto tree plain github json quiet"},
      {"--color", "WHEN", "when to use color: auto (on a terminal), always or never", optional,
       "auto always never"},
      {"--add-mask", "",
       "in GitHub Actions, print an ::add-mask:: line for each secret on stderr, so that later "
       "steps of the job also mask the secret. Do not redirect stderr when you use this option",
       optional},
      {"--no-input", "", "never prompt; if input is needed, fail and show the flag to pass",
       optional}};
  own.insert(own.end(), shared);
  for (const SessionOption& option : session_option_table()) {
    const bool is_list = std::holds_alternative<SessionOption::List>(option.member) ||
                         option.flag == "--limit";  // its values are joined
    if (!option.help.empty()) {
      own.push_back(
          {option.flag, option.value, option.help, is_list ? many : optional, option.choices});
    }
  }
  own.insert(own.end(), {kAllowUnknownStepParameter, kMocksParameter});
  return own;
}

std::vector<CommandParameter> with_session_parameters(std::vector<CommandParameter> own,
                                                      const std::vector<std::string_view>& names) {
  std::ranges::copy_if(session_parameters({}), std::back_inserter(own),
                       [&names](const CommandParameter& parameter) {
                         return std::ranges::find(names, parameter.name) != names.end();
                       });
  return own;
}

std::vector<CommandParameter> ending_parameters(std::vector<CommandParameter> own) {
  own = with_session_parameters(
      std::move(own),
      {"-p,--param", "-P,--params-file", "--profile", "--state", "-o,--output", "--color",
       "--no-input", "--timeout", "--paths", "--add-mask", "--mocks", "--accept-files",
       "--restore-files", "--host-gone", "--reuse", "--repeat", "-v,--verbose"});
  own.insert(own.end(), {kMayChangeParameter, kOnParameter, kHereParameter, kDetachParameter});
  return own;
}

std::vector<CommandParameter> run_parameters(std::vector<CommandParameter> own) {
  own = session_parameters(std::move(own));
  own.insert(own.end(), {kOnParameter, kDetachParameter});
  return with_dry_run_parameters(std::move(own));
}

std::vector<CommandParameter> with_dry_run_parameters(std::vector<CommandParameter> own) {
  CommandParameter& output = *std::ranges::find(own, "-o,--output", &CommandParameter::name);
  output.help =
      "output format: auto, tree, plain, github, json (one event per line) or quiet; in a dry run "
      "also markdown";
  output.choices = "auto tree plain github json quiet markdown";
  own.push_back({"--dry-run", "", "list the changes without making them, like `runbook plan`"});
  return with_plan_parameters(std::move(own));
}

RunOptions session_options(const Arguments& arguments, const Project& project) {
  RunOptions options;
  options.state_folder = project.state;
  options.root = project.root;
  options.parameters = arguments.all("param");
  options.directory = std::filesystem::current_path();
  options.is_attended = arguments.has(kFromWebArgument);
  options.follows_answer = arguments.has(kAfterAnswerArgument);
  if (options.follows_answer) {
    options.consented_sessions = 0;
  }
  options.here = arguments.has("here");
  options.has_mocks = arguments.has("mocks");
  read_option_table(arguments, options);
  for (const std::string& file : arguments.all("params-file")) {
    const std::filesystem::path here = std::filesystem::current_path();
    options.parameter_files.emplace_back(file == "-" ? std::filesystem::path(file)
                                                     : here / find_named_file(here, file));
  }
  options.limit = fmt::format("{}", fmt::join(arguments.all("limit"), ","));
  if (arguments.has("limit") && options.limit.find_first_not_of(", ") == std::string::npos) {
    throw Error(Code::usage, "--limit is empty",
                "pass a pattern, or remove --limit to run all items");
  }
  if (arguments.has("once-for")) {
    options.once_for = arguments.text("once-for");
    if (options.once_for.find_first_not_of(" \t") == std::string::npos) {
      throw Error(Code::usage, "--once-for is empty",
                  "pass a value such as a date, and check that the shell variable is set");
    }
    if (options.once_for != one_line(options.once_for)) {
      throw Error(Code::usage, "--once-for must be one line of text of at most 200 bytes",
                  "pass a value such as a date");
    }
    if (options.once_for.starts_with(' ') || options.once_for.ends_with(' ')) {
      throw Error(
          Code::usage, "--once-for starts or ends with a space",
          "remove the space, which would make the value differ from that of an earlier run");
    }
  }
  check_given_answers(arguments, options);
  return options;
}

void check_conflict_options(const RunOptions& options) {
  for (const std::string& step : options.reuse) {
    if (std::ranges::count(options.repeat, step) > 0) {
      throw Error(Code::usage,
                  fmt::format("--reuse and --repeat both name the step {}", shell_word(step)),
                  "pass only one of them for each step");
    }
  }
}

void go_on_with(RunOptions& options, const Project& project, Store& store, const RunRow& run) {
  require_run_steps(store, run.id, options.reuse);
  require_run_steps(store, run.id, options.repeat);
  RunPlace place = place_of(project, store, run);
  options.run = run.id;
  options.once_for = run.once_for;
  options.root = std::move(place.root);
  options.recipe = std::move(place.recipe);
}

RunReport report_session(Context& context, const Project& project, Notifier& notifier, Store& store,
                         RunOptions options, const std::function<bool(const RunReport&)>& hides) {
  if (!options.force) {
    notifier.choose_profile_for(store, options);
  }
  if (!options.run.empty()) {
    notifier.report_crash(store, options.run, is_run_held(options));
  }
  SessionPlacement placement(context, project, store, options);
  if (!placement.is_remote()) {
    notifier.check_webhooks();
    announce_project(context, options);
  }
  std::unique_ptr<CallAnswers> mocks;
  if (context.arguments.has("mocks") && !options.force) {
    mocks = testing::connect_to_mocks(project.state);
    options.call_answers = mocks.get();
  }
  const StateOption state_option =
      context.state_option.for_run(options.run, continuation_of(options.purpose));
  const OutputFormat format = output_format(context.arguments, true);
  enable_run_check(options, context);
  enable_outline(options, context.modules);
  options.expected_steps =
      expected_steps_finder(options.project(), options.recipe, context.modules);
  enable_outline(options, context.modules);
  const auto add_details = [&](const std::string& run, std::vector<ReplayConflict>& conflicts) {
    load_conflict_details(conflicts, run_folder(project, run),
                          placement.is_remote() ? store.shared() : nullptr);
  };
  const std::unique_ptr<View> view = make_view(
      format,
      {context.out, context.err, log_files(project), screen_style(context.arguments, format),
       state_option, github_summary_file(), &context.clock, can_ask(context.arguments), add_details,
       options.profile ? options.profile->web_url : "", context.arguments.has("verbose"),
       in_ci() || format == OutputFormat::github, project.state.string(), options.expected_steps});
  context.out.redact_with(view->redactor, format == OutputFormat::json
                                              ? TextStream::Reader::program
                                              : TextStream::Reader::person);
  context.err.redact_with(view->redactor);
  notifier.mask_with(view->redactor);
  if (context.arguments.has("add-mask")) {
    view->redactor->tell(
        [&context](std::string_view value) { context.err.write_unmasked(github_mask(value)); });
  }
  const bool is_new_run = options.run.empty();
  RunReport report = placement.is_remote()
                         ? placement.submit(std::move(options), *view)
                         : drive(context.clock, store, context.modules, std::move(options), *view);
  if (report.exit >= 128) {  // stopped by a signal
    context.err.drop_backlog();
  }
  if (!hides || !hides(report)) {
    if (is_new_run) {  // a later session has found the state
      warn_of_state_in_ci(context, project, store, report.run);
    }
    view->end(placement.is_detached(report) ? RunReport() : report);
  }
  placement.finish(report);
  return report;
}

}  // namespace runbook
