#include "modules/hardhat/program.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/embedded.h"
#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/process/last_lines.h"
#include "modules/hardhat/diagnosis.h"

namespace runbook {
std::span<const EmbeddedFile> hardhat_scripts();  // generated
}  // namespace runbook

namespace runbook::hardhat {

const Option kCwdOption{"cwd", Type::path, Required::no,
                        "directory that contains hardhat.config; default: the project root"};
const Option kNetworkOption{
    "network", Type::string, Required::no,
    "network name from hardhat.config; default: the defaultNetwork setting in hardhat.config"};
const Option kConfigOption{"config", Type::path, Required::no,
                           "configuration file to use instead of hardhat.config"};
const Option kEnvOption{
    .name = "env",
    .type = Type::table,
    .help =
        "environment variables for hardhat.config and the scripts; values may be secrets, and "
        "false unsets a variable. These variables override those in a .env file"};
const Option kTimeoutOption{"timeout", Type::duration, Required::no,
                            "timeout for the command. When it expires, the process group receives "
                            "SIGINT, then SIGTERM, then SIGKILL, at 10s intervals"};

namespace {

tool::Tool hardhat_tool() {
  return {.program = {.name = "hardhat", .install = "npm install --save-dev hardhat@2"},
          // CI and the first variable keep it from asking, NO_COLOR from colouring what is logged,
          // and the last keeps dotenv from printing before the JSON of a script.
          .env = {{"HARDHAT_DISABLE_TELEMETRY_PROMPT", "true"},
                  {"CI", "1"},
                  {"NO_COLOR", "1"},
                  {"DOTENV_CONFIG_QUIET", "true"}},
          // What would change the network or the configuration behind the recipe's back.
          .unset = {"DOTENV_CONFIG_PATH", "HARDHAT_NETWORK", "HARDHAT_CONFIG", "FORCE_COLOR"}};
}

/// With the variables that the recipe has chosen.
tool::Command project_command(Call& call) {
  if (call.options().value("env", Json::object()).contains("DOTENV_CONFIG_PATH")) {
    refuse(Code::option_invalid,
           "env: DOTENV_CONFIG_PATH is read too late: hardhat.config reads its accounts before "
           "that .env file is loaded",
           "pass the environment variables directly: env = { DEPLOYER_KEY = p.key }");
  }
  tool::Command command{.cwd = project_of(call)};
  tool::add_environment(call, command);
  return command;
}

Error diagnose_task(Call& call, const std::string& task, const tool::Failure& failure) {
  return diagnose({.task = task,
                   .network = call.text_or("network", ""),
                   .cwd = project_of(call).string(),
                   .out = failure.out,
                   .err = failure.err,
                   .exit = failure.exit});
}

std::string prompt_hint(const Program& program, const std::string& question) {
  if (question.find("Confirm deploy") != std::string::npos) {
    return "use hardhat.ignition_deploy, or set env = { HARDHAT_IGNITION_CONFIRM_DEPLOYMENT = "
           "\"true\" }";
  }
  const bool is_rocketh =
      program.name == "deploy" && question.find("gas price") != std::string::npos;
  return is_rocketh ? "use hardhat.deploy, or pass --skip-prompts" : "";
}

Error prompt_error(const Program& program, const std::string& question) {
  return Error(Code::hardhat_prompted,
               fmt::format("hardhat {} prompted for input and did nothing: {}", program.name,
                           question),
               prompt_hint(program, question), {{"command", program.argv}})
      .with_effect(EffectDone::none);
}

}  // namespace

std::string embedded_script(std::string_view name) {
  const std::span<const EmbeddedFile> scripts = hardhat_scripts();
  return std::string(std::ranges::find(scripts, name, &EmbeddedFile::name)->text);
}

std::filesystem::path project_of(Call& call) {
  return call.text_or("cwd", call.host().root.string());
}

std::string hardhat_of(Call& call) {
  // Hardhat looks for its configuration upwards, and npm may have put the program there too.
  const std::filesystem::path project = project_of(call);
  for (std::filesystem::path folder = project;; folder = folder.parent_path()) {
    const std::filesystem::path program = folder / "node_modules/.bin/hardhat";
    if (std::filesystem::exists(program)) {
      return program.string();
    }
    if (folder == folder.parent_path()) {
      refuse(Code::hardhat_missing,
             fmt::format("{} has no node_modules/.bin/hardhat", project.string()),
             fmt::format("npm install --prefix {}", project.string()));
    }
  }
}

std::string hardhat_version(Call& call) {
  const std::filesystem::path package =
      std::filesystem::path(hardhat_of(call)).parent_path().parent_path() / "hardhat/package.json";
  return std::filesystem::exists(package)
             ? string_field(parse_json(read_file(package), package.string()), "version")
             : std::string();
}

void set_environment(Call& call, ProcessSpec& spec) {
  tool::set_environment(hardhat_tool(), project_command(call), spec);
}

Task<Output> run_program(Call& call, Program program) {
  LastLines lines([&call](std::string_view text) { return call.whole_length(text); });
  tool::Tool hardhat = hardhat_tool();
  std::string asked;  // from the line with a question on, with the codes of a terminal
  hardhat.diagnose = [&](const tool::Failure& failure) {
    constexpr int kUnsettledAwait = 13;  // how Node.js ends Hardhat 3 at a prompt
    if (const auto question = asked_question(asked); question && failure.exit == kUnsettledAwait) {
      return prompt_error(program, *question);
    }
    Error error = diagnose_task(call, program.name, failure);
    error.detail["lines"] = lines.lines();
    return error;
  };
  tool::Command command = project_command(call);
  command.arguments.assign(program.argv.begin() + 1, program.argv.end());
  command.name = program.name;
  command.program = program.argv.front();
  command.env.insert(command.env.end(), program.env.begin(), program.env.end());
  command.timeout = call.duration_or("timeout", std::chrono::milliseconds{0});
  command.capture = tool::capture_limit(call);
  command.logged = program.is_logged ? tool::Logged::all : tool::Logged::nothing;
  command.is_redirected = program.is_redirected;
  command.on_line = [&](Stream stream, std::string_view line) {
    const bool is_file_content = program.is_redirected && stream == Stream::out;
    if (!is_file_content && !line.empty() &&
        !line.starts_with("    at ")) {  // where in Hardhat it failed
      lines.add(tool::plain_output(std::string(line)));
    }
    if (stream == Stream::out && (!asked.empty() || begins_question(line))) {
      asked += std::string(line) + "\n";
    }
  };
  command.verify = [&](const Output& /*ran*/) {
    if (const auto question = asked_question(asked)) {
      throw prompt_error(program, *question);
    }
  };
  co_return co_await tool::run(call, hardhat, std::move(command));
}

std::string describe_task(Call& call, const std::vector<std::string>& task) {
  std::string text = "hardhat";
  for (const char* option : {"network", "config"}) {
    if (call.has(option)) {
      text += fmt::format(" --{} {}", option, shell_word(call.text(option)));
    }
  }
  for (const std::string& argument : task) {
    text += " " + shell_word(argument);
  }
  const std::string directory = project_of(call).lexically_proximate(call.host().root).string();
  return directory == "." ? text : fmt::format("cd {} && {}", shell_word(directory), text);
}

void require_files_on_disk(Call& call, const std::filesystem::path& directory) {
  if (!call.is_dry_run()) {
    return;
  }
  const std::filesystem::path changed = call.host().simulation->changed_file_at(directory);
  if (!changed.empty()) {
    abandon_step(fmt::format("may read {}, which a dry run does not write",
                             changed.lexically_proximate(call.host().root).string()));
  }
}

Task<Output> run_task(Call& call, std::vector<std::string> task, bool is_redirected) {
  require_files_on_disk(call, project_of(call));
  Program program = task_program(call, task);
  program.is_redirected = is_redirected;
  co_return co_await run_program(call, std::move(program));
}

Program task_program(Call& call, const std::vector<std::string>& task) {
  std::vector<std::string> argv{hardhat_of(call)};
  for (const char* option : {"network", "config"}) {
    if (call.has(option)) {
      argv.push_back(std::string("--") + option);
      argv.push_back(call.text(option));
    }
  }
  argv.insert(argv.end(), task.begin(), task.end());
  return {.argv = std::move(argv), .name = task.front()};
}

}  // namespace runbook::hardhat
