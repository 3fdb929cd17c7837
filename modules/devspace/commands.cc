// Programs that devspace runs for the recipe: a command of devspace.yaml, and one in a container.
// Their exit status passes through devspace. And any other command of devspace itself.

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "modules/declaration.h"
#include "modules/devspace/diagnosis.h"
#include "modules/devspace/output.h"
#include "modules/devspace/project.h"
#include "modules/interruption.h"
#include "modules/passed_command.h"

namespace runbook::devspace {

namespace {

/// Returns whether `devspace enter` failed after it may have started the program.
bool lost_container(const tool::Output& ran) {
  const std::string fatal = fatal_text(ran.err);
  const bool never_started = std::ranges::any_of(
      std::array{"unable to upgrade connection", "is forbidden",
                 "unable to start container process"},
      [&](const char* words) { return fatal.find(words) != std::string::npos; });
  return !fatal.empty() && !never_started &&
         ran.out.find("info Opening shell to ") != std::string::npos;
}

/// A status other than 0 is devspace's failure if it said `fatal`, else the program's answer.
Task<Json> pass_through(Call& call, std::vector<std::string> arguments, std::string name) {
  co_await verify_secret_variables(call);
  const tool::Tool devspace = project_tool(call);
  tool::Command command = project_command(call, std::move(arguments));
  command.name = name;
  tool::leave_to_recipe(call, command);
  const tool::Output ran = co_await tool::run(call, devspace, std::move(command));
  if (ran.exit != 0 && (call.flag("check") || is_fatal(ran.err))) {
    Error error = devspace.diagnose({.command = "devspace " + name,
                                     .out = call.keeps() ? "" : ran.out,  // kept output is secret
                                     .err = ran.err,
                                     .exit = ran.exit});
    if (effect_by_options(call.options()) == Effect::once &&
        (!tool::interrupting_signal(ran.exit).empty() || lost_container(ran))) {
      error.message += "; the program was interrupted, so its outcome is unknown";
      error.effect = EffectDone::unknown;
    }
    throw Error(std::move(error));
  }
  Json result{{"code", ran.exit},
              {"stdout", without_greeting(ran.out)},
              {"stderr", ran.err},
              {"ms", ran.duration.count()}};
  co_return ran.loss.added_to(std::move(result));
}

void append_words(std::vector<std::string>& arguments, const Call& call, const char* option) {
  const auto words = call.options().value(option, std::vector<std::string>());
  arguments.insert(arguments.end(), words.begin(), words.end());
}

Task<Json> run_command(Call& call) {
  require_cluster(call);
  const std::string name = call.text("command");
  std::vector<std::string> arguments{"run", name};
  append_words(arguments, call, "args");
  co_return co_await pass_through(call, std::move(arguments), "run " + name);
}

// Without --pick=false devspace would ask which of several pods.
std::vector<std::string> enter_arguments(const Call& call) {
  std::vector<std::string> arguments{"enter", "--pick=false"};
  for (const auto& [option, flag] :
       {std::pair{"selector", "label-selector"}, std::pair{"image", "image-selector"},
        std::pair{"pod", "pod"}, std::pair{"container", "container"},
        std::pair{"workdir", "workdir"}}) {
    if (call.has(option)) {
      arguments.push_back(fmt::format("--{}={}", flag, call.text(option)));
    }
  }
  if (call.flag("wait")) {
    arguments.emplace_back("--wait");
  }
  arguments.emplace_back("--");
  append_words(arguments, call, "argv");
  return arguments;
}

Task<Json> enter_container(Call& call) {
  require_cluster(call);
  co_return co_await pass_through(call, enter_arguments(call), "enter");
}

std::string describe_run(Call& call) {
  std::vector<std::string> arguments{"run", call.text("command")};
  append_words(arguments, call, "args");
  return describe_project_command(call, arguments);
}

std::string describe_enter(Call& call) {
  return describe_project_command(call, enter_arguments(call));
}

std::string describe_other(Call& call) {
  return describe_project_command(call, call.options().at("argv").get<std::vector<std::string>>());
}

Task<Json> run_other(Call& call) {
  require_cluster(call);
  auto argv = call.options().at("argv").get<std::vector<std::string>>();
  if (argv.empty()) {
    refuse(Code::option_missing, "devspace command: no command is specified",
           "project:command { \"build\" }");
  }
  co_await verify_secret_variables(call);
  const tool::Tool devspace = project_tool(call);
  tool::Command command = project_command(call, std::move(argv));
  co_return co_await tool::pass(call, devspace, std::move(command));
}

Result output() {
  return {"table", "output of the program, without devspace's own startup messages",
          tool::with_output({{"code", "integer", "exit status of the program"}})};
}

Function run_function() {
  return {.name = "run",
          .effect = Effect::once,
          .effect_of = effect_by_options,
          .summary = "Runs a command defined in devspace.yaml.",
          .options = project_options(
              {positional({"command", Type::string, Required::yes,
                           "name of an entry in the `commands` section of devspace.yaml"}),
               {"args", Type::strings, Required::no,
                "arguments, available to the command as ${1}, ${2} …"},
               kReadsOption,
               kIdempotentOption,
               kCheckOption,
               kQuietOption,
               kKeepOption}),
          .returns = output(),
          .errors = project_errors({Code::process_signalled}),
          .run = run_command,
          .describe = describe_run};
}

Function enter_function() {
  return {.name = "enter",
          .effect = Effect::once,
          .effect_of = effect_by_options,
          .summary = "Runs a program in a container of the project.",
          .options = project_options(
              {{.name = "argv",
                .type = Type::strings,
                .required = Required::yes,
                .help = "the program and its arguments",
                .rest = true},
               {"selector", Type::string, Required::no, "select the pod by labels: \"app=web\""},
               {"image", Type::string, Required::no,
                "select the pod by image: \"nginx\", \"image(app)\""},
               {"pod", Type::string, Required::no, "select the pod by name"},
               {"container", Type::string, Required::no, "container name, if the pod has several"},
               {"workdir", Type::string, Required::no, "working directory in the container"},
               {"wait", Type::boolean, Required::no, "wait until the pod is running"},
               kReadsOption,
               kIdempotentOption,
               kCheckOption,
               kQuietOption,
               kKeepOption}),
          .returns = output(),
          .errors = project_errors({Code::process_signalled}),
          .run = enter_container,
          .describe = describe_enter};
}

/// `run` of the other families: here that is a command of devspace.yaml.
Function other_function() {
  std::vector<Code> errors = project_errors({});
  std::erase(errors, Code::process_timed_out);  // run_function has these two
  std::erase(errors, Code::secret_in_arguments);
  Function function = tool::run_function(project_options({}), std::move(errors));
  function.name = "command";
  function.summary = "Runs any other devspace command against the same cluster and namespace.";
  function.run = run_other;
  function.describe = describe_other;
  return function;
}

}  // namespace

std::vector<Function> command_functions() {
  return {run_function(), enter_function(), other_function()};
}

}  // namespace runbook::devspace
