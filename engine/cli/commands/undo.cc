// runbook undo RUN: runs the undo functions of the finished steps, backwards. Lists them, and asks.

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/cluster_options.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/notifier.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/steering_command.h"
#include "engine/journal/load.h"
#include "engine/journal/undo_order.h"
#include "engine/session/mocked_run.h"
#include "engine/session/run_options.h"

namespace runbook {

namespace {

std::string plan_text(const RunState& state, const std::vector<std::string>& except) {
  std::string text = "Steps to undo, in this order:\n";
  for (const StepState* step : steps_to_undo(state)) {
    const bool left = std::ranges::find(except, step->path) != except.end();
    const Json result = step->value.parse();
    text += fmt::format("  {}{}{}\n", step->path, left ? "  (excluded by --except)" : "",
                        result.is_null() ? "" : "\n      " + one_line(value_text(result)));
  }
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    text += fmt::format("Will not be undone, because the outcome is unknown: {} in {}\n",
                        call.primitive, call.step);
  }
  return text;
}

/// Exit 0 with a sentence if there is nothing to do.
bool is_there_anything(Context& context, const RunRow& row, const RunState& state) {
  if (static_cast<RunPhase>(row.state) == RunPhase::undone) {
    context.err.write(fmt::format("Nothing left to do: run {} is already undone.\n", row.id));
    return false;
  }
  if (steps_to_undo(state).empty() && !undo_has_begun(state)) {
    context.err.write(
        fmt::format("Nothing to undo: no finished step of run {} has an undo function.\n", row.id));
    return false;
  }
  return true;
}

int undo_notifying(Context& context, Notifier& notifier) {
  const Arguments& arguments = context.arguments;
  check_cluster_options(arguments);
  const Project project = existing_project(arguments);
  RunOptions options = session_options(arguments, project);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_write);
  const RunRow row = choose_run_to_change(*store, project, arguments.text("run"));
  check_mocks(*store, row.id, arguments.has("mocks"), "undo");
  refuse_driven(*store, row.id);
  const RunState state = read_run_state(*store, row.id);
  if (options.rerun.empty() && !is_there_anything(context, row, state)) {
    return 0;
  }
  options.except = arguments.all("except");
  show_secret_names(context, project, row.id, state);
  context.err.write(plan_text(state, options.except) + repeated_by_reruns(state, options.rerun));
  // Who goes on with an undo has said yes when it began.
  if (!undo_has_begun(state) && !is_confirmed(context, "Undo?")) {
    context.err.write("Nothing was changed.\n");
    return kNotConfirmed;
  }
  go_on_with(options, project, *store, row);
  options.purpose = Purpose::undo;
  options.reason = arguments.has("reason") ? arguments.text("reason") : "";
  const RunReport report = report_session(context, project, notifier, *store, std::move(options));
  notifier.report_end(*store, report);
  return report.exit;
}

int undo(Context& context) {
  return with_notifier(context, undo_notifying);
}

}  // namespace

Command undo_command() {
  using enum CommandParameter::Count;
  return {"Repair", "undo", "roll back a run: call its undo functions in reverse order",
          ending_parameters(
              {kRunParameter,
               {"--except", "STEP",
                "do not undo this step, for example because you rolled it back manually", many},
               {"--rerun", "STEP",
                "run this undo step (undo/STEP) again and repeat all its side effects", many},
               {"--reason", "TEXT", "reason to record in the journal", optional},
               kYesParameter}),
          undo};
}

}  // namespace runbook
