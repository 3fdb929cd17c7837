// runbook rewind RUN --to STEP: forgets the results from a step on, so that the next resume does
// them again. Lists what will happen twice, and asks.

#include <fmt/format.h>
#include <unistd.h>

#include "engine/advice/decision.h"
#include "engine/advice/repetition_risks.h"
#include "engine/base/identity.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/operator_secrets.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/rewind_confirmation.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/steering_command.h"
#include "engine/journal/load.h"
#include "engine/journal/permitted_commands.h"
#include "engine/journal/shown_step.h"
#include "engine/operator/typed_secrets.h"
#include "engine/resume/run_rewind.h"
#include "engine/session/mocked_run.h"
#include "engine/view/errors/card.h"

namespace runbook {

namespace {

/// The reason as it is recorded: it may hold a secret of the run.
std::string reason_typed(const Context& context, const Project& project, Store& store,
                         const std::string& run, const RunState& state) {
  if (!context.arguments.has("reason")) {
    return {};
  }
  const std::string reason = context.arguments.text("reason");
  OperatorSecrets secrets(store, run, run_folder(project, run));
  secrets.load();
  recognise_secrets(secrets.vault(), state, reason);
  return secrets.vault().conceal(reason);
}

int rewind(Context& context) {
  const Arguments& arguments = context.arguments;
  const Project project = existing_project(arguments);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_write);
  const RunRow row = choose_run_to_change(*store, project, arguments.text("run"));
  const std::unique_ptr<RunLock> lock =
      store->lock_run(row.id, fmt::format("{}, pid {}, runbook rewind", actor_name(), ::getpid()));
  const RunState state = read_run_state(*store, row.id);
  require_permitted(state, row.id, RunCommand::rewind);
  check_mocks(*store, row.id, arguments.has("mocks"), "rewind", {{"--to", arguments.text("to")}});
  event::RunRewound rewound =
      rewind_event(state, row.id, recorded_step(state, arguments.text("to")),
                   reason_typed(context, project, *store, row.id, state));
  show_secret_names(context, project, row.id, state);
  context.err.write(rewind_plan_text(state, row.id, rewound));
  const RepetitionRisks risks = repetition_risks(state, {{"--to", rewound.to}});
  for (const std::string& reason : risks.reasons) {
    context.err.write(caution_line(context, reason));
  }
  if (!is_confirmed(context, "Rewind?")) {
    context.err.write("Nothing was changed.\n");
    return kNotConfirmed;
  }
  const std::string to = shown_step(state, rewound.to);
  Event event;
  event.payload = std::move(rewound);
  append_directly(*store, row.id, context.clock, {event});
  const RunState after = read_run_state(*store, row.id);
  context.err.write(fmt::format("Rewound to {}.\n", to));
  print_next(context,
             next_lines(decision_after_repair(after, row.id), after, context.state_option));
  return 0;
}

}  // namespace

Command rewind_command() {
  using enum CommandParameter::Count;
  return {"Repair",
          "rewind",
          "discard the results of a step and all later steps, so they run again",
          {kRunParameter,
           {"--to", "STEP", "path of the first step, group or `each` loop to run again", required},
           {"--reason", "TEXT", "reason to record in the journal", optional},
           kYesParameter,
           {"--no-input", "", "never prompt; if input is needed, fail and show the flag to pass",
            optional},
           kMocksParameter,
           kStateParameter},
          rewind};
}

}  // namespace runbook
