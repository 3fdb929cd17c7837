// runbook rewind RUN --to STEP: forgets the results from a step on, so that the next resume does
// them again. Lists what will happen twice, and asks.

#include "engine/journal/rewind.h"

#include <fmt/format.h>
#include <unistd.h>

#include "engine/advice/next_commands.h"
#include "engine/base/command_text.h"
#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/operator_secrets.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/steering_command.h"
#include "engine/cli/shared/typed_titles.h"
#include "engine/journal/load.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/step_titles.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/operator/typed_secrets.h"
#include "engine/session/mocked_run.h"
#include "engine/view/errors/card.h"

namespace runbook {

namespace {

void refuse_ended(const RunState& state, const std::string& run) {
  if (state.finished) {
    throw Error(Code::run_finished,
                fmt::format("run {} has already ended: {}", run, phase_name(state.phase)));
  }
  if (state.cancel) {
    throw Error(Code::run_finished,
                fmt::format("run {} was cancelled by {}", run, state.cancel->actor),
                fmt::format("finish cancelling it: runbook resume {}", run));
  }
  if (undo_has_begun(state)) {
    throw Error(Code::undo_begun, fmt::format("run {} is being undone", run),
                fmt::format("continue the undo: runbook undo {}", run));
  }
}

/// The outcome of a call must be known before the call may be repeated.
void refuse_open(const RunState& state, const std::vector<const CallState*>& calls,
                 const std::string& run) {
  if (const CallState* call = call_blocking_rewind(calls)) {
    const std::string step = shown_step(state, call->step);
    throw Error(
        Code::outcome_unknown,
        fmt::format(
            "the outcome of {} in {} (attempt {}) is unknown, and rewinding would repeat the call",
            call->primitive, step, call->attempt),
        call->resource.empty()
            ? command_text("mark", {run, step, "call-done"}, "--reason '...'") +
                  "   (if the call did not take effect, replace call-done with not-done)"
            : fmt::format("determine the outcome first: runbook resume {}", run));
  }
}

std::string plan_text(const RunState& state, const std::string& to,
                      const std::vector<std::string>& forgotten,
                      const std::vector<const CallState*>& calls) {
  std::string text;
  const StepTitles titles(state);
  std::size_t count = 0;
  for (const std::string& path : forgotten) {
    const bool above = path != to && is_under(to, path);
    if (state.find_step(path) == nullptr || above) {
      continue;
    }
    ++count;
    text += fmt::format("  {}\n", titles.shown(path));
  }
  text = fmt::format("Results, answers and recorded values to be discarded ({} {}):\n", count,
                     count == 1 ? "step" : "steps") +
         text;
  constexpr std::size_t kMostFiles = 100;
  if (const std::string files = rewritten_files(state, forgotten, kMostFiles); !files.empty()) {
    text += "These files will be overwritten, so copy any backup first: " + files + "\n";
  }
  if (calls.empty()) {
    return text + "No finished non-idempotent calls will be repeated.\n";
  }
  return text + repeated_calls(state, calls);
}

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
  refuse_ended(state, row.id);
  check_mocks(*store, row.id, arguments.has("mocks"), "rewind",
              "--to " + shell_word(arguments.text("to")));
  event::RunRewound rewound;
  rewound.kind = "rewind";
  rewound.to = step_path_of(arguments.text("to"), state);
  rewound.reason = reason_typed(context, project, *store, row.id, state);
  rewound.actor = actor_name();
  rewound.forgotten = forgotten_by_rewind(state, rewound.to);
  const auto calls = calls_made_again(state, rewound.to, rewound.forgotten);
  refuse_open(state, calls, row.id);
  show_secret_names(context, project, row.id, state);
  context.err.write(plan_text(state, rewound.to, rewound.forgotten, calls));
  context.err.write(open_request_lines(state, row.id));
  if (!is_confirmed(context, "Rewind?")) {
    context.err.write("Nothing was changed.\n");
    return kNotConfirmed;
  }
  const std::string to = shown_step(state, rewound.to);
  Event event;
  event.payload = std::move(rewound);
  append_directly(*store, row.id, context.clock, {event});
  const RunState after = read_run_state(*store, row.id);
  context.err.write(
      fmt::format("Rewound to {}.\n{}", to,
                  next_lines(steps_after_repair(after, row.id), after, context.state_option)));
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
