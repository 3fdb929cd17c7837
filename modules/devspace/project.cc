#include "modules/devspace/project.h"

#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "engine/base/text/shown_text.h"
#include "modules/declaration.h"
#include "modules/devspace/diagnosis.h"
#include "modules/devspace/kubeconfig.h"
#include "modules/devspace/output.h"
#include "modules/helm/connection.h"
#include "modules/helm/flags.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/describe.h"

namespace runbook::devspace {

namespace {

const std::vector<Option>& shared_options() {
  static const std::vector<Option> shared{
      {"context", Type::string, Required::no, "kubeconfig context"},
      {"namespace", Type::string, Required::no, "Kubernetes namespace"},
      {"kubeconfig", Type::string, Required::no,
       "kubeconfig file, relative to the project root; default: $KUBECONFIG or ~/.kube/config"},
      {"bind_context", Type::boolean, Required::no,
       "make the context and namespace the defaults of the programs that devspace starts, such as "
       "kubectl in a pipeline or hook; default: true"},
      {"cwd", Type::path, Required::no,
       "directory that contains devspace.yaml; default: the project root"},
      {"config", Type::path, Required::no, "configuration file; default: devspace.yaml"},
      {"profiles", Type::strings, Required::no, "profiles to apply, in order"},
      {"vars", Type::table, Required::no,
       "values for the variables in devspace.yaml. Secrets are passed as environment variables. A "
       "variable that receives a secret must not have a fixed value in devspace.yaml"},
      tool::kEnvOption,
      tool::kTimeoutOption};
  return shared;
}

/// How long kubectl may look: it would wait for ever for a server that takes the connection only.
constexpr std::chrono::milliseconds kLookTime{60'000};

/// Where devspace would take flags and a configuration from behind the recipe's back: it has a
/// variable for each of its commands, DEVSPACE_RUN-PIPELINE_FLAGS.
std::vector<std::string> variables_to_remove() {
  std::vector<std::string> names{"DEVSPACE_CONFIG"};
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string_view text(*variable);
    const std::string_view name = text.substr(0, text.find('='));
    if (name.starts_with("DEVSPACE_") && name.ends_with("_FLAGS")) {
      names.emplace_back(name);
    }
  }
  return names;
}

TypedTarget place_of(const Call& call) {
  return {call.text_or("namespace", ""), helm::typed_kubectl(call)};
}

std::string variable_value(const std::string& name, const Json& value) {
  if (value.is_string()) {
    return value.get<std::string>();
  }
  if (value.is_number() || value.is_boolean()) {
    return value.dump();
  }
  refuse(Code::option_invalid,
         fmt::format("vars: {} must be a string, a number or a boolean", name));
}

void add_variables(const Call& call, tool::Command& command) {
  const Json variables = call.options().value("vars", Json::object());
  for (const auto& [name, value] : variables.items()) {
    const std::string text = variable_value(name, value);
    if (call.holds_secret(text)) {
      command.env.emplace_back(name, text);
    } else {
      command.arguments.push_back(helm::list_flag("var", name + "=" + text));
    }
  }
}

void add_kubeconfig(Call& call, tool::Command& command) {
  if (call.has("kubeconfig")) {
    command.env.emplace_back("KUBECONFIG", (call.host().root / call.text("kubeconfig")).string());
  }
}

/// kubectl that only looks: no failure of it leaves anything open.
tool::Tool looking_kubectl() {
  tool::Tool kubectl = kubectl::program();
  kubectl.diagnose = [](const tool::Failure& failure) {
    return kubectl::program().diagnose(failure).with_effect(EffectDone::none);
  };
  return kubectl;
}

/// Even `devspace print` runs the commands that define variables, and writes to .devspace/.
void require_harmless_in_dry_run(Call& call) {
  if (!call.is_dry_run()) {
    return;
  }
  if (!call.flag("reads")) {
    abandon_step(
        "a dry run does not start devspace, which would run the commands that define the variables "
        "of devspace.yaml and write to .devspace/");
  }
  const Host& host = call.host();
  const auto changed = host.simulation->changed_file_at(host.root / call.text_or("cwd", ""));
  if (!changed.empty()) {
    abandon_step(fmt::format("devspace may read {}, which a dry run does not write",
                             changed.lexically_proximate(host.root).string()));
  }
}

}  // namespace

const ToolProgram& program() {
  static const ToolProgram devspace{
      .name = "devspace",
      .version_arguments = {"--version"},
      .version_in = first_version,
      .install = "https://www.devspace.sh/docs/getting-started/installation"};
  return devspace;
}

std::vector<Option> project_options(std::vector<Option> own) {
  return joined(std::move(own), shared_options());
}

std::vector<Code> project_errors(std::vector<Code> own) {
  return joined(
      std::move(own),
      {Code::devspace_config, Code::devspace_failed, Code::devspace_unknown,
       Code::devspace_variable, Code::kubernetes_unreachable, Code::kubernetes_unauthorized,
       Code::kubernetes_forbidden, Code::kubernetes_context, Code::tool_missing, Code::tool_failed,
       Code::process_timed_out, Code::secret_in_arguments, Code::option_missing,
       Code::option_invalid});
}

void require_cluster(const Call& call) {
  for (const char* name : {"context", "namespace"}) {
    if (!call.has(name)) {
      refuse(Code::option_missing, fmt::format("{} is missing", name),
             fmt::format("set {} = \"…\", or set it for all calls: devspace.project {{ context = "
                         "\"…\", namespace = \"…\" }}",
                         name));
    }
  }
}

// Each value in one word with its flag: `devspace run` looks for the word "run" itself.
tool::Command project_command(Call& call, std::vector<std::string> arguments) {
  tool::Command command{.name = arguments.front(),
                        .cwd = call.text_or("cwd", ""),
                        .timeout = call.duration_or("timeout", std::chrono::milliseconds{0})};
  command.arguments = {"--no-warn"};
  if (call.has("context")) {
    command.arguments.push_back("--kube-context=" + call.text("context"));
  }
  if (call.has("namespace")) {
    command.arguments.push_back("--namespace=" + call.text("namespace"));
  }
  for (const std::string& profile : call.options().value("profiles", std::vector<std::string>())) {
    command.arguments.push_back(helm::list_flag("profile", profile));
  }
  add_variables(call, command);
  command.arguments.insert(command.arguments.end(), arguments.begin(), arguments.end());
  add_kubeconfig(call, command);
  if (call.has("config")) {
    command.env.emplace_back("DEVSPACE_CONFIG", call.text("config"));
  }
  tool::add_environment(call, command);
  if (command.name != "use") {  // its purpose is to change the user's kubeconfig
    bind_context(call, command);
  }
  return command;
}

std::string describe_project_command(const Call& call, const std::vector<std::string>& arguments) {
  std::string program = "devspace";
  if (call.has("config")) {
    const std::filesystem::path config = call.text("config");
    program = fmt::format("DEVSPACE_CONFIG={} devspace", shell_word(config.filename().string()));
  }
  kubectl::ShownCommand line(call, program);
  line.option("context", "--kube-context=").option("namespace", "--namespace=");
  for (const std::string& profile : call.options().value("profiles", std::vector<std::string>())) {
    line.word("--profile=" + profile);
  }
  const Json variables = call.options().value("vars", Json::object());
  for (const auto& [name, value] : variables.items()) {
    line.word(fmt::format("--var={}=...", name));
  }
  for (const std::string& argument : arguments) {
    line.word(argument);
  }
  return line.flags().text();
}

void check_secret_variables(Call& call, std::string_view printed) {
  const Json variables = call.options().value("vars", Json::object());
  for (const auto& [name, value] : variables.items()) {
    const std::string text = variable_value(name, value);
    if (call.holds_secret(text) && prints_other_value(printed, name, text)) {
      refuse(Code::option_invalid,
             fmt::format("devspace does not use the secret in vars.{}, because devspace.yaml gives "
                         "that variable another value, or devspace converts it to a number",
                         name),
             fmt::format("declare it as {}: {{ source: env }}, and avoid a numeric secret with "
                         "leading zeros",
                         name));
    }
  }
}

Task<void> verify_secret_variables(Call& call) {
  const Json variables = call.options().value("vars", Json::object());
  if (std::none_of(variables.begin(), variables.end(), [&call](const Json& value) {
        return value.is_string() && call.holds_secret(value.get<std::string>());
      })) {
    co_return;
  }
  std::vector<std::string> question{"print"};
  const tool::Output printed = co_await ask_devspace(call, std::move(question));
  check_secret_variables(call, printed.out);
}

tool::Tool project_tool(Call& call) {
  require_harmless_in_dry_run(call);
  return {.program = program(),
          .diagnose = [place = place_of(call)](
                          const tool::Failure& failure) { return diagnose(failure, place); },
          .env = {{"DEVSPACE_SKIP_VERSION_CHECK", "true"}},
          .unset = variables_to_remove(),
          .grace = std::chrono::minutes{10},  // it runs helm, which then gives its release a status
          .hides_interruption = true};
}

Task<tool::Output> run_devspace(Call& call, std::vector<std::string> arguments) {
  const tool::Tool devspace = project_tool(call);
  tool::Command command = project_command(call, std::move(arguments));
  co_return co_await tool::run(call, devspace, std::move(command));
}

Task<tool::Output> ask_devspace(Call& call, std::vector<std::string> arguments) {
  const tool::Tool devspace = project_tool(call);
  tool::Command command = project_command(call, std::move(arguments));
  command.logged = tool::Logged::nothing;
  co_return co_await tool::run(call, devspace, std::move(command));
}

Task<tool::Output> ask_kubectl(Call& call, std::vector<std::string> arguments) {
  const tool::Tool kubectl = looking_kubectl();
  tool::Command command{.name = arguments.front(),
                        .timeout = call.duration_or("timeout", kLookTime),
                        .logged = tool::Logged::nothing,
                        .capture = std::size_t{16} << 20};
  if (call.has("context")) {
    command.arguments.push_back("--context=" + call.text("context"));
  }
  command.arguments.insert(command.arguments.end(), arguments.begin(), arguments.end());
  add_kubeconfig(call, command);
  tool::add_environment(call, command);
  co_return co_await tool::run(call, kubectl, std::move(command));
}

}  // namespace runbook::devspace
