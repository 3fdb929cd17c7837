// runbook cancel RUN: ends an unfinished run for good. Whoever drives it does so; without a driver
// its finally steps run here.

#include <fmt/format.h>

#include "engine/cli/shared/cluster_options.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/named_step.h"
#include "engine/cli/shared/notifier.h"
#include "engine/cli/shared/operator_secrets.h"
#include "engine/cli/shared/profile.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/steering_command.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/load.h"
#include "engine/journal/submission.h"
#include "engine/operator/typed_secrets.h"
#include "engine/service/service.h"
#include "engine/session/mocked_run.h"
#include "engine/session/run_options.h"
#include "engine/store/run_owner.h"

namespace runbook {

namespace {

Task<void> stop_services(Context& context, Loop& loop, Services& services) {
  for (const std::string& name : services.names()) {
    try {
      if (services.status(name).supervised) {
        co_await services.stop(name, own_grace());
        context.err.write(fmt::format("service {}: stopped\n", name));
      }
    } catch (const Error& error) {
      context.err.write(fmt::format("failed to stop service {}: {}\n", name, error.message));
    }
  }
  loop.stop();
}

/// --reason is not recorded: it may contain a secret, and only the journal can recognise one.
int cancel_damaged(Context& context, const SteeringCommand& command) {
  Store& store = *command.store;
  const std::string& run = command.row.id;
  const RunOwner owner = find_run_owner(store, run);
  if (owner.silent && !context.arguments.has("host-gone")) {
    throw silent_owner_error(run, *owner.silent, "executing");
  }
  const std::unique_ptr<RunLock> lock =
      store.lock_run(run, fmt::format("{}, runbook cancel", command.instruction.actor));
  const std::vector<OpenIntent> open =
      set_aside(store, store.find_run(run).value(), context.clock.now(),
                {.reason = "its journal is damaged", .actor = command.instruction.actor});
  const std::filesystem::path folder = run_folder(command.project, run);
  Loop loop(context.clock);
  Services services(loop, folder, run);
  loop.spawn(stop_services(context, loop, services));
  loop.run();
  std::error_code failed;
  std::filesystem::remove_all(folder / "until_end", failed);
  if (failed) {
    context.err.write(
        fmt::format("cannot remove {}/until_end: {}\n", folder.string(), failed.message()));
  }
  for (const OpenIntent& one : open) {
    context.err.write(
        fmt::format("This call may still take effect: {} in {}.\n", one.primitive, one.step));
  }
  context.err.write(
      fmt::format("Run {} has a damaged journal. It is now cancelled and no longer blocks other "
                  "runs.\nIts finally steps did not run. Before you start the recipe again, check "
                  "what the run did: its logs are in {}\n",
                  run, (folder / "logs").string()));
  return 0;
}

/// Returns whether the request must reach another process or a job. Otherwise this command's own
/// session records it, so that a rejected cancel changes nothing.
bool must_send_request(const Context& context, const SteeringCommand& command) {
  if (command.store->driver_of(command.row.id).pid != 0 || context.arguments.has("on")) {
    return true;
  }
  const RunState state = read_run_state(*command.store, command.row.id);
  return state.sessions == 0 || runs_on_cluster(state);
}

/// A session masks only the secrets whose values it has, and a cancel may need none.
std::string masked_reason(const SteeringCommand& command) {
  const std::string& run = command.row.id;
  OperatorSecrets secrets(*command.store, run, run_folder(command.project, run));
  recognise_secrets(secrets.vault(), read_run_state(*command.store, run),
                    command.instruction.reason);
  return secrets.vault().conceal(command.instruction.reason);
}

int cancel_notifying(Context& context, Notifier& notifier) {
  check_cluster_options(context.arguments);
  const SteeringCommand command = begin_steering(context, Instruction::Kind::cancel);
  if (cancel_job_of_finished_run(context, command.project, *command.store, command.row)) {
    return 0;
  }
  const bool force = context.arguments.has("force");
  if (context.arguments.has("profile")) {  // another profile must not leave a cancel request behind
    RunOptions checked;
    checked.state_folder = command.project.state;
    checked.force = force;
    go_on_with(checked, command.project, *command.store, command.row);
    choose_profile(context, *command.store, checked);
  }
  if (context.arguments.has("accept-changes")) {  // a running session keeps its own recipe
    refuse_driven(*command.store, command.row.id);
  }
  if (!force) {  // before the request is recorded
    check_mocks(*command.store, command.row.id, context.arguments.has("mocks"), "cancel");
  }
  refuse_finished(command.row);
  const bool sends_request = !force && must_send_request(context, command);
  if (force) {
    refuse_driven(*command.store, command.row.id);
    if (!read_intact_run_state(*command.store, command.row.id)) {
      return cancel_damaged(context, command);
    }
  } else if (sends_request && give_instruction(context, command).by_driver) {
    return 0;
  }
  RunOptions options = session_options(context.arguments, command.project);
  restore_undo_paths(options, *command.store, command.row.id);
  options.force = force;
  options.seen = sends_request ? 0 : command.instruction.seen;  // a request checks it itself
  go_on_with(options, command.project, *command.store, command.row);
  options.purpose = Purpose::cancel;
  options.reason = sends_request ? command.instruction.reason : masked_reason(command);
  const RunReport report =
      report_session(context, command.project, notifier, *command.store, std::move(options));
  notifier.report_end(*command.store, report);
  return report.exit;
}

int cancel(Context& context) {
  return with_notifier(context, cancel_notifying);
}

}  // namespace

Command cancel_command() {
  using enum CommandParameter::Count;
  return {
      "Repair", "cancel", "cancel an unfinished run permanently and run its finally steps",
      ending_parameters(
          {kRunParameter,
           {"--reason", "TEXT", "reason to record in the journal", optional},
           {"--force", "", "cancel without running anything else, not even the finally steps",
            optional},
           {"--accept-changes", "",
            "use the current recipe and libraries instead of the copy that is stored with the run",
            optional},
           kIfHeadParameter}),
      cancel};
}

}  // namespace runbook
