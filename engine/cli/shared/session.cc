#include "engine/cli/shared/session.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/installed.h"
#include "engine/base/shown_text.h"
#include "engine/cli/shared/cluster_options.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/dry_run.h"
#include "engine/cli/shared/notifier.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/shared/typed_steps.h"
#include "engine/runner/runner.h"
#include "engine/testing/served_mocks.h"
#include "engine/view/github.h"
#include "engine/view/github_command.h"
#include "engine/view/jsonl.h"
#include "engine/view/plain.h"
#include "engine/view/quiet.h"
#include "engine/view/tree.h"

namespace runbook {

namespace {

// What a person would be asked for, given beforehand; and where they want to be asked.
void read_answers(const Arguments& arguments, RunOptions& options) {
  options.approve = arguments.all("approve");
  options.answers = arguments.all("answer");
  for (const std::string& answer : options.answers) {
    const std::size_t dot = answer.find('.');
    if (dot == 0 || dot == std::string::npos || answer.find('=', dot) == std::string::npos) {
      throw Error(Code::usage, "--answer must have the form STEP.FIELD=VALUE");
    }
  }
  options.confirm_steps = arguments.has("step");
  if (options.confirm_steps && !can_ask(arguments)) {
    throw Error(Code::usage, "--step prompts before each step, but input is not interactive",
                "remove --step, or run the command in a terminal");
  }
  if (arguments.has("until")) {
    options.until = arguments.text("until");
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
       optional},
      {"--approve", "STEP", "approve this gate when it is reached", many},
      {"--answer", "STEP.FIELD=VALUE", "answer one field of an `ask` or `manual` step", many},
      {"--step", "", "prompt before each step and each call with a side effect", optional},
      {"--until", "STEP", "stop after this step; the run can be resumed", optional},
      kAllowUnknownStepParameter,
      {"--paths", "WHERE",
       "if the project has moved, choose whether recorded paths refer to the old or the new "
       "location, or whether only path parameters follow",
       optional, "old new parameters"},
      {"--timeout", "DURATION",
       "stop the session after this duration (exit 124); the run can be resumed", optional},
      {"--grace", "DURATION",
       "how long to let running non-idempotent calls finish after a parallel step fails", optional},
      {"--cancel-on-failure", "",
       "if the run fails, cancel it permanently and run its finally steps", optional},
      {"--rerun", "STEP", "run this step again and repeat all its side effects, including payments",
       many},
      {"--limit", "PATTERN",
       "in loops with the option limit, run only the items that match, such as 'web*,!web3'", many},
      {"--retry-failed", "", "retry the items whose failure a loop has tolerated (max_failures)",
       optional},
      {"--accept-new", "", "treat steps that appear to be renamed as new steps", optional},
      {"--host-gone", "",
       "in a shared store: confirm that the host that lost its lease runs no command of this run",
       optional},
      {"--accept-files", "",
       "in another working directory, continue although files that earlier steps left are "
       "different",
       optional},
      {"--accept-changes", "",
       "in another working directory, continue although the recipe or its libraries are different",
       optional}};
  own.insert(own.end(), shared);
  own.push_back(kMocksParameter);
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
      std::move(own), {"-p,--param", "-P,--params-file", "--profile", "--state", "-o,--output",
                       "--color", "--no-input", "--timeout", "--paths", "--add-mask", "--mocks",
                       "--accept-files", "--host-gone"});
  own.insert(own.end(), {kMayChangeParameter, kOnParameter, kHereParameter, kDetachParameter});
  return own;
}

std::vector<CommandParameter> run_parameters(std::vector<CommandParameter> own) {
  own = session_parameters(std::move(own));
  CommandParameter& output = *std::ranges::find(own, "-o,--output", &CommandParameter::name);
  output.help =
      "output format: auto, tree, plain, github, json (one event per line) or quiet; in a dry run "
      "also markdown";
  output.choices = "auto tree plain github json quiet markdown";
  own.insert(own.end(), {kOnParameter, kDetachParameter});
  own.push_back({"--dry-run", "", "list the changes without making them, like `runbook plan`"});
  return with_plan_parameters(std::move(own));
}

RunOptions session_options(const Arguments& arguments, const Project& project) {
  RunOptions options;
  options.state_folder = project.state;
  options.root = project.root;
  options.parameters = arguments.all("param");
  options.directory = std::filesystem::current_path();
  if (arguments.has("paths")) {
    options.paths = arguments.text("paths");
  }
  for (const std::string& file : arguments.all("params-file")) {
    const std::filesystem::path here = std::filesystem::current_path();
    options.parameter_files.emplace_back(file == "-" ? std::filesystem::path(file)
                                                     : here / find_named_file(here, file));
  }
  options.rerun = arguments.all("rerun");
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
  options.retry_failed = arguments.has("retry-failed");
  options.accept_new = arguments.has("accept-new");
  options.accept_files = arguments.has("accept-files");
  options.host_gone = arguments.has("host-gone");
  options.accept_changes = arguments.has("accept-changes");
  options.may_change = arguments.all("may-change");
  options.cancel_on_failure = arguments.has("cancel-on-failure");
  read_answers(arguments, options);
  if (arguments.has("timeout")) {
    options.timeout = parse_duration(arguments.text("timeout"));
  }
  if (arguments.has("grace")) {
    options.grace = parse_duration(arguments.text("grace"));
  }
  return options;
}

void go_on_with(RunOptions& options, const Project& project, Store& store, const RunRow& run) {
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
    notifier.report_crash(store, options.run);
  }
  SessionPlacement placement(context, project, store, options);
  std::unique_ptr<CallAnswers> mocks;
  if (context.arguments.has("mocks") && !options.force) {
    mocks = testing::connect_to_mocks(project.state);
    options.call_answers = mocks.get();
  }
  const StateOption state_option = context.state_option.for_run(options.run);
  const OutputFormat format = output_format(context.arguments, true);
  const std::unique_ptr<View> view =
      make_view(format, {context.out, context.err, log_files(project),
                         screen_style(context.arguments, format), state_option,
                         github_summary_file(), &context.clock, can_ask(context.arguments)});
  context.out.redact_with(view->redactor, format == OutputFormat::json
                                              ? TextStream::Reader::program
                                              : TextStream::Reader::person);
  context.err.redact_with(view->redactor);
  notifier.mask_with(view->redactor);
  if (context.arguments.has("add-mask")) {
    view->redactor->tell(
        [&context](std::string_view value) { context.err.write_unmasked(github_mask(value)); });
  }
  RunReport report = placement.is_remote()
                         ? placement.submit(std::move(options), *view)
                         : drive(context.clock, store, context.modules, std::move(options), *view);
  if (!hides || !hides(report)) {
    view->end(placement.is_detached(report) ? RunReport() : report);
  }
  placement.finish(report);
  return report;
}

}  // namespace runbook
