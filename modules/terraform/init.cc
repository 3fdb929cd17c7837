// Runs terraform init, and selects the workspace (workspace.h).

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "engine/base/identity.h"
#include "engine/base/text/suggestion.h"
#include "modules/declaration.h"
#include "modules/terraform/backend_switch.h"
#include "modules/terraform/configuration.h"
#include "modules/terraform/diagnosis.h"
#include "modules/terraform/known_state.h"
#include "modules/terraform/sandbox.h"
#include "modules/terraform/variables.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace fs = std::filesystem;

namespace {

bool has_backend_record(Call& call) {
  return fs::exists(active_data_folder(call) / "terraform.tfstate");
}

bool lacks_backend(Call& call) {
  return !has_backend_record(call) && !read_configuration(folder_of(call)).backend.empty();
}

/// A `cloud` block rejects any other workspace, and checks TF_WORKSPACE itself.
bool is_initialised_directly(Call& call) {
  return call.text("workspace") == kDefault || call.flag("create") ||
         read_configuration(folder_of(call)).has_cloud_block;
}

std::vector<std::string> workspaces_in(const std::string& out) {
  std::vector<std::string> names;
  std::istringstream lines(out);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("* ") || line.starts_with("  ")) {
      names.push_back(line.substr(2));
    }
  }
  return names;
}

// Any command in a workspace that does not exist creates it: so it is looked for from `default`.
Task<std::vector<std::string>> list_workspaces(Call& call) {
  tool::Command command = command_in(call, kDefault, {"workspace", "list"});
  command.logged = tool::Logged::nothing;
  const tool::Output ran = co_await run_with_variables(call, std::move(command));
  co_return workspaces_in(ran.out);
}

void require_workspace(Call& call, const std::vector<std::string>& there) {
  const std::string wanted = call.text("workspace");
  if (std::ranges::find(there, wanted) == there.end()) {
    refuse(Code::terraform_workspace,
           fmt::format("workspace \"{}\" does not exist in {}; available workspaces: {}{}", wanted,
                       backend_of(call), fmt::join(there, ", "), did_you_mean(wanted, there)),
           "correct the workspace or backend option; to create the workspace, set create = true");
  }
}

Task<tool::Output> run_init(Call& call, std::string workspace, std::vector<std::string> words) {
  tool::Command command = command_in(call, workspace, std::move(words));
  command.logged = tool::Logged::nothing;
  command.accepted = {0, 1};
  co_return co_await run_with_variables(call, std::move(command));
}

Task<tool::Output> run_leased_init(Call& call, std::string workspace,
                                   std::vector<std::string> words) {
  co_await lease_provider_cache(call);
  tool::Output ran = co_await run_init(call, std::move(workspace), std::move(words));
  call.give_back_leases();
  co_return ran;
}

/// Runs init without writing the project's lock file, which exists since version 0.14.
Task<tool::Output> run_sandboxed_init(Call& call, std::string workspace,
                                      std::vector<std::string> words) {
  const bool has_lock_file = co_await has_version(call, ">=0.14");
  const bool has_readonly_mode = co_await has_version(call, ">=0.15");
  if (has_readonly_mode && sandbox_of(call).mirror.empty()) {
    std::vector<std::string> readonly = words;
    readonly.emplace_back("-lockfile=readonly");
    tool::Output ran = co_await run_init(call, workspace, std::move(readonly));
    const std::string printed = ran.out + ran.err;
    if (printed.find("Provider dependency changes detected") == std::string::npos &&
        printed.find("Provider lock file not updated") == std::string::npos) {
      co_return ran;
    }
  }
  if (has_lock_file) {
    create_mirror(call, "init would write .terraform.lock.hcl");
  }
  co_return co_await run_init(call, std::move(workspace), std::move(words));
}

void require_backend_files(Call& call) {
  for (const std::string& file : backend_files(call)) {
    std::error_code unreadable;  // terraform reports that
    if (!fs::exists(folder_of(call) / file, unreadable) && !unreadable) {
      refuse(Code::terraform_config,
             fmt::format("the backend file {} does not exist",
                         (folder_of(call) / file).lexically_normal().string()),
             "create the file, or correct the backend_files option (paths are relative to the cwd "
             "option); then runbook resume");
    }
  }
}

/// Runs init. Returns false if `tolerates_absence` and the backend has no such workspace; the
/// backend is configured by then, so its workspaces can be listed.
Task<bool> init_in(Call& call, std::string workspace, bool tolerates_absence) {
  require_backend_files(call);
  std::vector<std::string> words{"init", "-input=false", "-no-color"};
  const std::vector<std::string> settings = backend_flags(call);
  words.insert(words.end(), settings.begin(), settings.end());
  const auto init = call.is_dry_run() ? run_sandboxed_init : run_leased_init;
  const tool::Output ran = co_await init(call, std::move(workspace), std::move(words));
  if (ran.exit != 0 && !(tolerates_absence && lacks_workspace(ran.err))) {
    throw tool_of(call).diagnose({call.text("program") + " init", ran.out, ran.err, ran.exit});
  }
  if (!settings.empty() && !has_backend_record(call)) {
    const char* option = backend_options(call).empty() ? "backend_files" : "backend";
    refuse(Code::terraform_backend,  // terraform only warns, and keeps the state in the folder
           fmt::format("the recipe sets the {} option, but the .tf files have no backend block",
                       option),
           fmt::format(
               "add a block such as terraform {{ backend \"s3\" {{}} }}, or remove the {} option",
               option));
  }
  co_return ran.exit == 0;
}

/// Like initialise(), but creates a workspace only in a mirror, and only for the local backend.
Task<void> initialise_sandbox(Call& call) {
  if (read_configuration(folder_of(call)).has_cloud_block) {
    abandon_step(
        "a dry run does not support a cloud block, with which init can create a workspace");
  }
  co_await copy_data_folder(call);
  const std::string wanted = call.text("workspace");
  const bool has_default = co_await init_in(call, std::string(kDefault), wanted != kDefault);
  if (wanted == kDefault) {
    co_return;
  }
  const std::vector<std::string> there = co_await list_workspaces(call);
  if (!call.flag("create")) {
    require_workspace(call, there);
  }
  const bool exists = std::ranges::find(there, wanted) != there.end();
  if (!exists && has_backend_record(call)) {
    sandbox_of(call).missing_workspaces.insert(wanted);
    call.host().simulation->notes["terraform workspace " + backend_of(call) + wanted] =
        fmt::format("The run would create the workspace \"{}\" in {}.", wanted, backend_of(call));
    co_return;
  }
  if (!exists) {
    create_mirror(call, fmt::format("the run would create the workspace \"{}\"", wanted));
  }
  if (!exists || !has_default) {
    co_await init_in(call, wanted, false);
  }
}

/// Allows one init of a dry run at a time. Previews cannot take leases.
class InitTurn {
 public:
  struct Shared {
    bool is_taken = false;
  };
  explicit InitTurn(Shared& shared) : shared_(shared) { shared_.is_taken = true; }
  ~InitTurn() { shared_.is_taken = false; }
  InitTurn(const InitTurn&) = delete;
  InitTurn& operator=(const InitTurn&) = delete;

 private:
  Shared& shared_;
};

Task<void> initialise_in_dry_run(Call& call) {
  auto& shared = call.host().of_session<InitTurn::Shared>();
  while (shared.is_taken) {
    co_await call.host().loop.sleep(std::chrono::milliseconds(50), call.cancel());
  }
  const InitTurn turn(shared);
  co_await initialise_sandbox(call);
}

struct Initialised {
  /// By program, data directory and workspace: a digest of init's variables and backend files.
  std::map<std::string, std::string> variables;
};

}  // namespace

std::vector<std::string> backend_flags(const Call& call) {
  std::vector<std::string> words;
  for (const std::string& file : backend_files(call)) {
    if (file.find('=') != std::string::npos) {
      refuse(Code::option_invalid,
             "backend_files: terraform takes a path that contains \"=\" for a setting",
             "rename the file; to pass a setting, use backend = { key = … }");
    }
    words.push_back("-backend-config=" + file);
  }
  for (const auto& [key, value] : backend_options(call).items()) {
    if (value.is_structured()) {
      refuse(Code::option_invalid,
             fmt::format("backend: {} must be a string, a number or a boolean", key));
    }
    const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
    words.push_back(fmt::format("-backend-config={}={}", key, text));
  }
  return words;
}

Task<void> lease_provider_cache(Call& call) {
  std::string lease = "terraform/init";
  if (call.host().shared_store != nullptr) {
    lease += "/" + host_name();  // each host has its own cache
  }
  co_await call.lease(std::move(lease), std::chrono::minutes(10));
}

Task<void> initialise(Call& call) {
  if (call.is_dry_run()) {
    co_await initialise_in_dry_run(call);
    co_return;
  }
  const std::string wanted = call.text("workspace");
  if (is_initialised_directly(call)) {
    co_await init_in(call, wanted, false);
    co_return;
  }
  // Init creates a missing workspace, so it starts in `default`. The `remote` backend with a prefix
  // has none.
  const bool has_default = co_await init_in(call, std::string(kDefault), true);
  const std::vector<std::string> there = co_await list_workspaces(call);
  require_workspace(call, there);
  if (!has_default) {
    co_await init_in(call, wanted, false);
  }
}

Task<void> initialise_once(Call& call) {
  const std::string key = fmt::format("{}\n{}\n{}", call.text("program"),
                                      data_folder(call).string(), call.text("workspace"));
  const std::vector<std::string> init{"init"};
  const Variables variables = co_await variables_for(call, init);
  const std::string digest = to_hex(
      sha256(Json(variables.files).dump() + variables.assignments + backend_file_contents(call)));
  auto& done = call.host().of_session<Initialised>().variables;
  if (!done.contains(key) || done.at(key) != digest) {
    co_await initialise(call);
    done[key] = digest;
  }
}

Task<void> initialise_backend(Call& call) {
  try {
    co_await initialise_once(call);
    co_return;
  } catch (const Error& error) {
    if (!error.detail.contains("needs_upgrade") || call.is_dry_run() || lacks_backend(call)) {
      throw;
    }
  }
  if (!is_initialised_directly(call)) {
    const std::vector<std::string> there = co_await list_workspaces(call);
    require_workspace(call, there);
  }
}

Task<void> make_ready(Call& call) {
  co_await watch_backend_block(call);
  require_current_configuration(call);
  co_await initialise_once(call);
  require_current_configuration(call);  // init has now found the modules
  co_await require_known_state(call);
}

}  // namespace runbook::terraform
