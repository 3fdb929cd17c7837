#include "engine/cli/start/outdated_run.h"

#include <fmt/core.h>

#include <string>
#include <utility>
#include <vector>

#include "engine/advice/repeating_commands.h"
#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/continued_run.h"
#include "engine/cli/start/restart.h"
#include "engine/journal/load.h"
#include "engine/journal/permitted_commands.h"
#include "engine/journal/records/session_context.h"
#include "engine/session/admission.h"
#include "engine/session/later_runs.h"
#include "engine/session/opened_run.h"
#include "engine/session/repeated_command.h"
#include "engine/session/start_command.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

/// The override follows the other answers.
Error outdated_run_error(const Arguments& arguments, const std::string& message,
                         const RunOptions& options, std::vector<Answer> answers) {
  const Invocation typed = invocation_of(options, options.run).with(typed_placement(arguments));
  answers.push_back({"to continue it anyway", {repeated_command(typed, {{"--accept-changes"}})}});
  return answered_error(Code::run_outdated, message, std::move(answers),
                        Json{{"run", options.run}});
}

/// Returns false if --restart is rejected, or repeats a once call.
bool can_restart_safely(const Arguments& arguments, const RunState& state, const std::string& run) {
  return !arguments.has("once-for") && new_run_repeats(state).empty() && state.open_calls.empty() &&
         run_environment(state) == typed_environment(arguments) && !refusal_to_restart(state, run);
}

}  // namespace

void check_newer_run(Context& context, Store& store, const RunRow& row, const RunOptions& options) {
  const std::optional<RunRow> newer = find_later_success(options.project(), store, row);
  if (!newer) {
    return;
  }
  context.err.write(
      fmt::format("Run {} of this recipe started later and has finished ({}). Resuming run {} may "
                  "overwrite its changes.\n",
                  newer->id, ago(newer->updated, context.clock.now()), row.id));
  const RunState state = read_run_state(store, row.id);
  const bool was_accepted = state.session_started_time > newer->updated && !state.starts.empty() &&
                            !state.old_rules.unguarded_sessions.contains(state.starts.back());
  if (options.accept_changes || was_accepted || run_stage(state) == RunStage::being_cancelled ||
      (can_ask(context.arguments) && ask_yes(context, "Resume the older run?"))) {
    return;
  }
  std::vector<Answer> answers;
  if (!state.finished) {
    answers = {
        {"to end it, and keep the later run's changes", {CommandLine{"cancel", options.run}}}};
  }
  throw outdated_run_error(
      context.arguments,
      fmt::format("run {} is older than the successful run {}. Nothing was changed.", row.id,
                  newer->id),
      options, answers);
}

std::optional<Error> other_commit_error(const Context& context, Store& store, const RunState& state,
                                        const RunOptions& options) {
  if (options.accept_changes) {
    return std::nullopt;
  }
  const std::optional<OtherCommit> commits = find_other_commit(store, state, options);
  const GitState latest =
      recorded_context(state).value_or(SessionContext()).git.value_or(GitState());
  if (!commits || latest.commit == commits->requested) {  // an operator has already moved the run
    return std::nullopt;
  }
  RunOptions suggested = options;  // the command's answers were given for its own commit
  suggested.approve.clear();
  suggested.rerun.clear();
  const CommandLine cancel{"cancel", options.run};
  std::vector<Answer> answers{
      {"to run this commit, end that run and then repeat the command" + new_run_repeats(state),
       {cancel}}};
  if (can_restart_safely(context.arguments, state, options.run)) {
    const Invocation invocation =
        typed_invocation(options, declared_parameters(context.modules, options))
            .without("--once-for")
            .with(typed_placement(context.arguments));
    answers = {
        {"to cancel that run and run this commit", {start_command(invocation, {{"--restart"}})}},
        {"to only end that run", {cancel}}};
  }
  return outdated_run_error(
      context.arguments,
      fmt::format("run {} is unfinished and belongs to commit {}, but this checkout is at {}. Its "
                  "finished steps would not be repeated for this commit",
                  options.run, commit_summary({.commit = commits->started}),
                  commit_summary({.commit = commits->requested})),
      suggested, answers);
}

void reject_stopped_run(const Context& context, const RunState& state, const RunOptions& options) {
  if (!was_stopped_by_operator(state)) {
    return;
  }
  const std::string& run = options.run;
  const Invocation typed =
      invocation_of(options, run).without("--approve").with(typed_placement(context.arguments));
  throw answered_error(
      Code::unfinished_run,
      fmt::format("an operator has stopped run {}, so only a resume continues it", run),
      {{"to see who stopped it", {CommandLine{"status", run}}},
       {"to continue it", {repeated_command(typed)}},
       {"to end it", {CommandLine{"cancel", run}}}},
      Json{{"run", run}});
}

}  // namespace runbook
