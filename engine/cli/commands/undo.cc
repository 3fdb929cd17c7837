// runbook undo RUN: runs the undo functions of the finished steps, backwards. Lists them, and asks.

#include <fmt/format.h>

#include <algorithm>

#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/cluster_options.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/dry_run.h"
#include "engine/cli/shared/if_head.h"
#include "engine/cli/shared/named_step.h"
#include "engine/cli/shared/notifier.h"
#include "engine/cli/shared/repeated_calls.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/steering_command.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/answer_loop.h"
#include "engine/cli/start/run_checks.h"
#include "engine/io/loop.h"
#include "engine/journal/history.h"
#include "engine/journal/load.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/side_effects.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/resume/other_runs/older_run.h"
#include "engine/service/service.h"
#include "engine/session/held_runs.h"
#include "engine/session/mocked_run.h"
#include "engine/session/run_options.h"
#include "engine/session/stored_recipe.h"
#include "engine/view/remaining_changes.h"

namespace runbook {

namespace {

std::string open_call_lines(const RunState& state) {
  std::string text;
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    text += fmt::format("The outcome of this call is unknown: {} in {}\n", call.primitive,
                        shown_step(state, call.step));
  }
  return text;
}

/// Returns the run's services that are running in this working directory.
std::vector<std::string> running_services(Context& context, const Project& project,
                                          const std::string& run) {
  Loop loop(context.clock);
  Services services(loop, run_folder(project, run), run);
  std::vector<std::string> names = services.names();
  std::erase_if(names,
                [&services](const std::string& name) { return !services.status(name).supervised; });
  return names;
}

std::string plan_text(const RunState& state, const RunOptions& options,
                      const std::vector<std::string>& services) {
  const std::vector<std::string>& except = options.except;
  std::string text;
  for (const UndoTarget& target : pending_undos(state, options.include_failed)) {
    const bool left = std::ranges::find(except, target.step->path) != except.end();
    const std::string result = target.record == nullptr
                                   ? "did not finish: its undo function receives nil"
                                   : result_text(*target.record);
    text += fmt::format("  {}{}{}\n", shown_step(state, target.step->path),
                        left ? "  (excluded by --except)" : "",
                        result == "nil" ? "" : "\n      " + result);
  }
  if (!text.empty() || services.empty()) {
    text.insert(0, "Steps to undo, in this order:\n");
  }
  if (!services.empty()) {
    text += fmt::format("Services to stop: {}\n", fmt::join(services, ", "));
  }
  return text + open_call_lines(state);
}

/// Returns why there is nothing to do; empty if there is something.
std::string why_nothing_to_undo(const RunRow& row, const RunState& state,
                                const RunOptions& options) {
  if (!options.rerun.empty()) {
    return {};
  }
  const bool has_steps = !steps_to_undo(state, options.include_failed).empty();
  if (static_cast<RunPhase>(row.state) == RunPhase::undone && !has_steps) {
    const bool is_complete = remaining_effects(state).empty() && state.open_calls.empty() &&
                             open_requests(state).empty();
    return fmt::format("{} {} is already undone.\n{}",
                       is_complete ? "Nothing left to do: run" : "Run", row.id,
                       open_call_lines(state));
  }
  if (!has_steps && !undo_has_begun(state)) {
    return fmt::format("Nothing to undo: no finished step of run {} has an undo function.\n",
                       row.id);
  }
  return {};
}

std::string edited_files_text(Store& store, const RunOptions& options) {
  const std::vector<std::string> edited =
      edited_sources(options, recorded_sources(store, options.run));
  if (edited.empty()) {
    return {};
  }
  return fmt::format("Changed since the run: {}. {}\n", fmt::join(edited, ", "),
                     options.accept_changes
                         ? "The undo uses the current files (--accept-changes)."
                         : "The undo uses the stored copy; to use the current files, add "
                           "--accept-changes.");
}

int undo_notifying(Context& context, Notifier& notifier) {
  const Arguments& arguments = context.arguments;
  check_cluster_options(arguments);
  check_dry_run_options(arguments);
  const bool is_dry_run = arguments.has("dry-run");
  const Project project = existing_project(arguments);
  RunOptions options = session_options(arguments, project);
  const std::unique_ptr<Store> store =
      open_store(project, is_dry_run ? OpenMode::read_only : OpenMode::read_write);
  const RunRow row = choose_run_to_change(*store, project, arguments.text("run"));
  check_mocks(*store, row.id, arguments.has("mocks"), "undo");
  refuse_driven(*store, row.id);
  HeldRuns held(*store, context.clock, options);
  if (can_ask(arguments) && !is_dry_run) {
    held.hold(row.id);
  }
  options.seen = if_head_argument(arguments);
  restore_undo_paths(options, *store, row.id);
  const RunState state = read_run_state(*store, row.id);
  show_secret_names(context, project, row.id, state);
  const std::string remainder = undo_preview_text(
      state, row.id, pending_undos(state, options.include_failed), context.state_option);
  const std::vector<std::string> services = running_services(context, project, row.id);
  const std::string nothing = services.empty() ? why_nothing_to_undo(row, state, options) : "";
  context.err.write((nothing.empty() ? plan_text(state, options, services) : nothing) + remainder +
                    (options.rerun.empty() ? open_request_lines(state, row.id)
                                           : repeated_by_reruns(context, state, options.rerun)));
  if (!nothing.empty() && !is_dry_run) {
    return 0;
  }
  go_on_with(options, project, *store, row);
  check_run_directory(context, project, options, "undo");
  options.purpose = Purpose::undo;
  context.err.write(edited_files_text(*store, options));
  const std::string accepted =
      options.despite.empty() ? "" : choose_run(*store, options.despite).id;
  const bool has_asked = resolve_finding(context, options, [&] {
    return find_undo_of_later_changes(typed_resume(context), context.modules, *store, row, accepted,
                                      options);
  });
  if (is_dry_run) {
    return report_plan(context, *store, std::move(options));
  }
  // An undo that has begun is already confirmed, but only for the steps that it listed.
  const bool adds_steps = options.include_failed && !undo_includes_failed(state);
  if ((!undo_has_begun(state) || adds_steps) && !has_asked && !is_confirmed(context, "Undo?")) {
    context.err.write("Nothing was changed.\n");
    return kNotConfirmed;
  }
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
  std::vector<CommandParameter> parameters = ending_parameters(
      {kRunParameter,
       {"--except", "STEP",
        "do not undo this step, for example because you rolled it back manually", many},
       {"--include-failed", "",
        "also undo failed, interrupted, rewound and skipped steps; their undo functions receive "
        "their last result, or nil",
        optional},
       {"--accept-changes", "",
        "use the current recipe and libraries instead of the copy that is stored with the run",
        optional},
       {"--despite", "RUN", "undo although that may revert the changes of this later run",
        optional},
       {"--rerun", "STEP", "run this undo step (undo/STEP) again and repeat all its side effects",
        many},
       {"--reason", "TEXT", "reason to record in the journal", optional},
       kYesParameter});
  return {"Repair", "undo", "roll back a run: call its undo functions in reverse order",
          with_dry_run_parameters(std::move(parameters)), undo};
}

}  // namespace runbook
