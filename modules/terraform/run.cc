// Any other command of terraform.

#include <fmt/format.h>

#include <algorithm>
#include <exception>

#include "modules/passed_command.h"
#include "modules/terraform/backend_switch.h"
#include "modules/terraform/diagnosis.h"
#include "modules/terraform/known_state.h"
#include "modules/terraform/lineage.h"
#include "modules/terraform/preview.h"
#include "modules/terraform/unsaved_state.h"
#include "modules/terraform/variables.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

/// If the command evaluates the configuration, the files that it reads become inputs of the step.
Task<Json> pass_and_observe(Call& call, const tool::Tool& tool, tool::Command command) {
  if (evaluates_configuration(call.options().at("argv").get<std::vector<std::string>>())) {
    call.begin_observing_reads();
  }
  const Json result = co_await tool::pass(call, tool, std::move(command));
  call.end_observing_reads();
  co_return result;
}

/// Records the state files afterwards, also if the command fails.
Task<Json> pass_and_record(Call& call, const tool::Tool& tool, tool::Command command) {
  const ErroredStateGuard guard(folder_of(call));
  if (call.flag("reads")) {
    co_return co_await pass_and_observe(call, tool, std::move(command));
  }
  require_durable_state(call);
  begin_state_change(call);
  Json result;
  std::exception_ptr failure;
  try {
    result = co_await pass_and_observe(call, tool, std::move(command));
  } catch (...) {
    failure = std::current_exception();
  }
  co_await end_state_change(call);
  if (failure) {
    std::rethrow_exception(failure);
  }
  co_await update_lineage(call);  // `state push` can replace the state
  co_return result;
}

/// Runs the recipe's own init. Terraform also exits with 0 if it knows no backend to migrate from.
Task<Json> pass_init(Call& call, const tool::Tool& tool, tool::Command command) {
  co_await watch_backend_block(call);
  co_await lease_provider_cache(call);
  const Json result = co_await tool::pass(call, tool, std::move(command));
  call.give_back_leases();
  const bool migrates = tool::has_argument(
      call, {"-migrate-state", "--migrate-state", "-force-copy", "--force-copy"});
  if (migrates && result.at("code") == 0) {
    require_durable_state(call);
    co_await require_migrated_state(call);
    co_await require_known_state(call);
    co_await end_state_change(call);
  }
  co_return result;
}

Task<Json> run_other(Call& call) {
  auto argv = call.options().at("argv").get<std::vector<std::string>>();
  if (argv.empty()) {
    refuse(Code::option_missing, "terraform run: no command is specified",
           "infra:run { \"import\", … }");
  }
  const bool replaces_init = argv.front() == "init" && !call.is_dry_run();
  if (replaces_init) {
    const std::vector<std::string> settings = backend_flags(call);
    argv.insert(argv.begin() + 1, settings.begin(), settings.end());  // the recipe's flags win
  } else {
    co_await make_ready(call);
  }
  const Variables variables = co_await variables_for(call, argv);
  // Terraform 1.15.5 reports a bad variables file, continues with the defaults, and exits with 0.
  const bool checks_errors = evaluates_configuration(argv) && call.flag("check");
  if (checks_errors) {
    require_variable_files(call, variables.files);
  }
  const std::string name = fmt::format("{} {}", call.text("program"), argv.front());
  const std::string verb = argv.size() > 2 && argv.front() == "workspace" ? argv[1] : "";
  const std::string deleted = verb == "delete" ? argv.back() : "";
  if ((verb == "new" || verb == "select") &&
      std::ranges::find(argv, call.text("workspace")) == argv.end()) {
    refuse(Code::option_invalid,
           fmt::format("terraform rejects \"workspace {}\" for another workspace, because runbook "
                       "selects \"{}\" with TF_WORKSPACE",
                       verb, call.text("workspace")),
           "create another handle: terraform.workspace { workspace = NAME, create = true }");
  }
  tool::Command command = command_of(call, std::move(argv));
  add_variables_beside_stdin(call, command, variables);
  const tool::Tool tool = tool_of(call);
  command.is_private = tool::has_argument(call, {"pull", "show", "output", "console"});
  command.verify = [&](const tool::Output& ran) {
    if (checks_errors && ran.exit == 0 && reports_error(ran.err)) {
      throw tool.diagnose({name, "", ran.err, 0});
    }
  };
  if (replaces_init) {
    co_return co_await pass_init(call, tool, std::move(command));
  }
  Task<Json> work = pass_and_record(call, tool, std::move(command));
  if (deleted.empty()) {
    co_return co_await std::move(work);
  }
  co_return co_await delete_workspace(call, deleted, std::move(work));
}

}  // namespace

Function run_function() {
  Function function = tool::run_function(
      with_variables({}), with_errors({Code::option_missing, Code::workspace_ephemeral}));
  function.summary = "Runs any other terraform command in the same workspace.";
  function.returns_configuration = true;
  function.run = run_other;
  function.describe = [](Call& call) {
    return describe_command(call, call.options().at("argv").get<std::vector<std::string>>());
  };
  return function;
}

}  // namespace runbook::terraform
