#pragma once
// Runs devspace, and kubectl on the same cluster, with the options that all primitives of the
// family share.

#include "modules/tool.h"

namespace runbook::devspace {

/// Returns the program devspace: its name, its version and where to get it.
const ToolProgram& program();

/// Returns `own`, and then the options that all projects have.
std::vector<Option> project_options(std::vector<Option> own);

/// Returns `own` and the errors with which every call of devspace may end.
std::vector<Code> project_errors(std::vector<Code> own);

/// Throws Error(Code::option_missing) if the recipe leaves out the context or the namespace:
/// devspace would take the one that somebody used last.
void require_cluster(const Call& call);

/// Returns the command `devspace --no-warn [--kube-context= --namespace= --profile= --var=]
/// arguments…` with the environment that the call's options say, and secret `vars` in it. Throws
/// Error(Code::option_invalid) for a value in `vars` or `env` that is neither text, number nor
/// boolean. REQUIRES: `arguments` begins with the name of the command.
tool::Command project_command(Call& call, std::vector<std::string> arguments);
/// Returns the command line of project_command() for a plan, without the values of `vars`.
std::string describe_project_command(const Call& call, const std::vector<std::string>& arguments);
/// Secrets are passed as environment variables, which do not override a fixed value. Throws
/// Error(Code::option_invalid) in that case. `printed` is from `devspace print`.
void check_secret_variables(Call& call, std::string_view printed);
/// Does the same after running `devspace print`, which is left out if `vars` has no secret.
Task<void> verify_secret_variables(Call& call);
/// Returns devspace as modules/tool.h runs it, with the errors of diagnosis.h. In a dry run,
/// abandons the step unless the recipe set `reads = true`: loading devspace.yaml has side effects.
tool::Tool project_tool(Call& call);
/// Runs project_command(), and throws as that and as tool::run(). The step's log has its lines.
Task<tool::Output> run_devspace(Call& call, std::vector<std::string> arguments);
/// Does the same and logs nothing, because devspace may print passwords.
Task<tool::Output> ask_devspace(Call& call, std::vector<std::string> arguments);

/// Runs `kubectl [--context=] arguments…`, which must only look. Logs nothing. Throws as
/// tool::run(), but with effect none if kubectl fails, and Error(Code::option_invalid) for `env`.
Task<tool::Output> ask_kubectl(Call& call, std::vector<std::string> arguments);

}  // namespace runbook::devspace
