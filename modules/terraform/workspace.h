#pragma once
// Runs terraform as the recipe asked: in the folder of its configuration, with its backend and its
// workspace.

#include "modules/tool.h"

namespace runbook::terraform {

/// The workspace that most backends always have.
constexpr std::string_view kDefault = "default";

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

/// Returns the option `backend`, or an empty object.
const Json& backend_options(const Call& call);
/// Returns the option `backend_files`.
std::vector<std::string> backend_files(const Call& call);
/// Returns the contents of those of the files that exist, for a digest. They may hold credentials.
std::string backend_file_contents(Call& call);
/// Returns whether the call has the option `backend`, or any backend files.
bool has_partial_backend(const Call& call);
/// Returns the folder of the configuration: `cwd`, else the project root.
std::filesystem::path folder_of(Call& call);

/// Returns terraform's data directory. Each value of the options `backend` and `backend_files` has
/// its own, so the user's .terraform stays as it is.
std::filesystem::path data_folder(Call& call);
/// Returns the data directory that commands use: in a dry run, a temporary copy (sandbox.h).
std::filesystem::path active_data_folder(Call& call);

/// Returns terraform WORDS… in the given workspace. Throws as add_environment().
tool::Command command_in(Call& call, std::string_view workspace, std::vector<std::string> words);
/// Returns terraform COMMAND WORDS… in that folder and workspace. Throws as add_environment(). In a
/// dry run, abandons the step if the command would create the workspace.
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
/// Returns the flag for the option `lock_timeout`: "-lock-timeout=60000ms". A dry run takes no
/// lock.
std::string lock_timeout(const Call& call);

/// Returns init's flags for the options `backend_files` and `backend`. Throws Error(option_invalid)
/// for a nested table, or for a path that terraform would take for a setting.
std::vector<std::string> backend_flags(const Call& call);
/// A provider cache that several directories share supports only one init at a time.
Task<void> lease_provider_cache(Call& call);

/// Runs terraform init, and verifies that the workspace exists. It never moves or abandons a state.
/// Throws Error: terraform_backend if the recipe has backend settings and the .tf files have no
/// backend; option_invalid if a setting is a table; terraform_workspace if the workspace is missing
/// and `create` is not set; and as run() and Call::lease().
Task<void> initialise(Call& call);
/// Calls initialise() once per session, and again if the variables that init reads have changed.
Task<void> initialise_once(Call& call);
/// Like initialise_once(), but accepts an outdated lock file, because a step may be about to run
/// `init -upgrade`. Any other call repeats the init, and reports that error.
Task<void> initialise_backend(Call& call);
/// Calls initialise_once(), require_current_configuration() and require_known_state().
Task<void> make_ready(Call& call);

/// Returns { type, config } as init has recorded them; empty if there is no backend block. It may
/// contain credentials. REQUIRES: make_ready().
Json backend_record(Call& call);
/// Returns the backend and its place, without credentials: "s3 states/infra.tfstate". REQUIRES:
/// make_ready().
std::string backend_of(Call& call);

}  // namespace runbook::terraform
