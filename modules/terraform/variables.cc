#include "modules/terraform/variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "modules/declaration.h"
#include "modules/hcl.h"
#include "modules/terraform/configuration.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

constexpr const char* kOnStdin = "-var-file=/dev/stdin";

using Commands = std::set<std::string_view>;

// These take variables in every version.
const Commands kEvaluating{"plan", "apply", "destroy", "refresh", "import", "console"};
// These take them in terraform 1.15, for `const` variables, and in tofu 1.8.
const Commands kLoadingModules{"get",
                               "graph",
                               "init",
                               "providers",
                               "providers lock",
                               "providers mirror",
                               "providers schema",
                               "show",
                               "state mv",
                               "state pull",
                               "state push",
                               "state replace-provider",
                               "state rm",
                               "taint",
                               "validate"};
// These take them only in tofu 1.8, for the backend and for state encryption.
const Commands kLoadingBackend{"force-unlock",   "output",        "state list",
                               "state show",     "untaint",       "workspace delete",
                               "workspace list", "workspace new", "workspace select"};

/// Returns 2 for a command with a subcommand, such as "state rm"; otherwise 1.
std::ptrdiff_t name_length(const std::vector<std::string>& arguments) {
  const bool is_group = Commands{"providers", "state", "workspace"}.contains(arguments.front());
  return is_group && arguments.size() > 1 && !arguments[1].starts_with('-') ? 2 : 1;
}

/// Whether the command reads variables before it plans anything ("early evaluation").
Task<bool> evaluates_early(Call& call, std::string name) {
  if (call.text("program") != "tofu") {
    co_return (kLoadingModules.contains(name) || name == "modules") &&
        read_configuration(folder_of(call)).has_const_variables;
  }
  if (!kLoadingModules.contains(name) && !kLoadingBackend.contains(name)) {
    co_return false;
  }
  co_return co_await has_version(call, ">=1.8");
}

}  // namespace

Variables variables_of(const Call& call) {
  return {.files = call.options().value("var_files", std::vector<std::string>()),
          .assignments = as_hcl(call.options().value("vars", Json::object()))};
}

bool evaluates_configuration(const std::vector<std::string>& arguments) {
  return kEvaluating.contains(arguments.front());
}

Task<Variables> variables_for(Call& call, std::vector<std::string> arguments) {
  Variables variables = variables_of(call);
  if ((variables.files.empty() && variables.assignments.empty()) ||
      evaluates_configuration(arguments)) {
    co_return variables;
  }
  arguments.erase(arguments.begin() + name_length(arguments), arguments.end());
  const std::string name = fmt::format("{}", fmt::join(arguments, " "));
  if (name == "test") {
    const bool takes_variables = co_await has_version(call, ">=1.6");
    co_return takes_variables ? variables : Variables();
  }
  const bool is_early = co_await evaluates_early(call, name);
  if (!is_early) {
    co_return Variables();
  }
  if (read_configuration(folder_of(call)).backend_uses_variables) {
    require_variable_files(call, variables.files);  // a default could select another state
  }
  // A later step may write the file; `plan` requires it.
  std::erase_if(variables.files, [&](const std::string& file) {
    std::error_code unreadable;  // terraform reports that
    return !std::filesystem::exists(folder_of(call) / file, unreadable) && !unreadable;
  });
  co_return variables;
}

void require_variable_files(Call& call, const std::vector<std::string>& files) {
  for (const std::string& file : files) {
    const std::filesystem::path path = (folder_of(call) / file).lexically_normal();
    std::error_code unreadable;  // terraform reports that
    if (!std::filesystem::exists(folder_of(call) / file, unreadable) && !unreadable) {
      refuse(Code::terraform_config,
             fmt::format("the variables file {} does not exist", path.string()),
             "create the file, or correct the var_files option (paths are relative to the cwd "
             "option); then runbook resume");
    }
  }
}

void add_variables(tool::Command& command, const Variables& variables) {
  std::vector<std::string> flags;
  flags.reserve(variables.files.size() + 1);
  for (const std::string& file : variables.files) {
    flags.push_back("-var-file=" + file);
  }
  if (!variables.assignments.empty()) {
    command.input = variables.assignments;
    flags.emplace_back(kOnStdin);
  }
  command.arguments.insert(command.arguments.begin() + name_length(command.arguments),
                           flags.begin(), flags.end());
}

void add_variables_beside_stdin(const Call& call, tool::Command& command,
                                const Variables& variables) {
  add_variables(command, variables);
  command.attached = std::exchange(command.input, {});
  if (command.attached.empty()) {
    return;
  }
  if (call.has("stdin") || call.has("stdin_file")) {
    std::ranges::replace(command.arguments, std::string(kOnStdin), "-var-file=/dev/fd/3");
    return;
  }
  const std::vector<std::string> shell{"-c", "exec \"$0\" \"$@\" <&3 3<&-", call.text("program")};
  command.arguments.insert(command.arguments.begin(), shell.begin(), shell.end());
  command.program = "/bin/sh";
  command.env.emplace_back("TF_INPUT", "0");  // a prompt would read the variables as its answer
}

}  // namespace runbook::terraform
