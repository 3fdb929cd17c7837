#pragma once
// Runs terraform as the recipe asked: in the folder of its configuration, with its backend and its
// workspace.

#include "modules/tool.h"

namespace runbook::terraform {

/// Returns terraform as modules/tool.h runs it.
const tool::Tool& terraform();
/// Returns OpenTofu as modules/tool.h runs it.
const tool::Tool& tofu();
/// Returns the one of them that the option `program` names. The commands in its hints can be typed
/// as they are. REQUIRES: `call` outlives it.
tool::Tool tool_of(Call& call);

/// Returns `own` and the options that say the workspace, but for those whose name `own` has.
std::vector<Option> with_workspace(std::vector<Option> own);
/// Returns `own`, these options, and those for variables.
std::vector<Option> with_variables(std::vector<Option> own);
/// Returns `own` and the errors with which every command may end.
std::vector<Code> with_errors(std::vector<Code> own);

/// Returns the folder of the configuration: `cwd`, else the project root.
std::filesystem::path folder_of(Call& call);

/// Returns terraform's data directory. Each value of the option `backend` has its own, so the
/// user's .terraform stays as it is.
std::filesystem::path data_folder(Call& call);

/// Returns terraform COMMAND WORDS… in that folder and workspace. Throws as add_environment().
tool::Command command_of(Call& call, std::vector<std::string> words);
/// Runs the command as tool::run() does.
Task<tool::Output> run(Call& call, tool::Command command);
/// Like run(), after adding the call's variables if the command takes them.
Task<tool::Output> run_with_variables(Call& call, tool::Command command);
/// Returns whether the program's version is in the range, such as ">=1.8". Throws as run().
Task<bool> has_version(Call& call, std::string_view range);
/// Returns what people type before a command in this workspace: "cd infra && TF_WORKSPACE=staging
/// terraform".
std::string typed(Call& call);
/// Returns the flag for the option `lock_timeout`: "-lock-timeout=60000ms".
std::string lock_timeout(const Call& call);

/// Runs terraform init, and verifies that the workspace exists. It never moves or abandons a state.
/// Throws Error: terraform_backend if the recipe has backend settings and the .tf files have no
/// backend; option_invalid if a setting is a table; terraform_workspace if the workspace is missing
/// and `create` is not set; and as run() and Call::lease().
Task<void> initialise(Call& call);
/// Calls initialise() once per session, and again if the variables that init reads have changed.
Task<void> make_ready(Call& call);

/// Returns the backend and its place, without credentials: "s3 states/infra.tfstate". REQUIRES:
/// make_ready().
std::string backend_of(Call& call);

}  // namespace runbook::terraform
