#include "engine/resume/other_runs/outdated_run.h"

#include <fmt/core.h>

#include <string>
#include <utility>
#include <vector>

#include "engine/advice/repeating_commands.h"
#include "engine/base/advice_text.h"
#include "engine/journal/load.h"
#include "engine/journal/permitted_commands.h"
#include "engine/journal/records/session_context.h"
#include "engine/resume/checkout/old_commit.h"
#include "engine/resume/other_runs/continued_run.h"
#include "engine/resume/other_runs/later_runs.h"
#include "engine/session/admission.h"
#include "engine/session/opened_run.h"
#include "engine/session/repeated_command.h"
#include "engine/session/start_command.h"

namespace runbook {
namespace {

/// The override follows the other answers.
Error outdated_run_error(const TypedResume& typed, const std::string& message,
                         const RunOptions& options, std::vector<Answer> answers,
                         std::optional<PromptKey> key = std::nullopt) {
  const Invocation invocation = invocation_of(options, options.run).with(typed.placement);
  answers.push_back(
      {"to continue it anyway", {repeated_command(invocation, {{"--accept-changes"}})}, key});
  return answered_error(Code::run_outdated, message, std::move(answers),
                        Json{{"run", options.run}});
}

/// Returns false if --restart is rejected, or repeats a once call.
bool can_restart_safely(const TypedResume& typed, const RunState& state, const std::string& run) {
  return !typed.has_once_for && new_run_repeats(state).empty() && state.open_calls.empty() &&
         run_environment(state) == typed.environment && !refusal_to_restart(state, run);
}

}  // namespace

ResumeFinding find_newer_run(const TypedResume& typed, Store& store, const RunRow& row,
                             const RunOptions& options) {
  const std::optional<RunRow> newer = find_later_success(options.project(), store, row);
  if (!newer) {
    return {};
  }
  ResumeFinding finding{
      .note = fmt::format(
          "Run {} of this recipe started later and has finished ({}). Resuming run {} may "
          "overwrite its changes.",
          newer->id, typed.age(newer->updated), row.id),
      .question = "Resume the older run?"};
  const RunState state = read_run_state(store, row.id);
  const bool was_accepted = state.session_started_time > newer->updated && !state.starts.empty() &&
                            !state.old_rules.unguarded_sessions.contains(state.starts.back());
  if (options.accept_changes || was_accepted || run_stage(state) == RunStage::being_cancelled) {
    return finding;
  }
  std::vector<Answer> answers;
  if (!state.finished) {
    answers = {
        {"to end it, and keep the later run's changes", {CommandLine{"cancel", options.run}}}};
  }
  finding.stop = outdated_run_error(
      typed,
      fmt::format("run {} is older than the successful run {}. Nothing was changed.", row.id,
                  newer->id),
      options, answers, PromptKey::proceed);
  return finding;
}

std::optional<Error> other_commit_error(const TypedResume& typed, const ModuleList& modules,
                                        Store& store, const RunState& state,
                                        const RunOptions& options) {
  if (options.accept_changes) {
    return std::nullopt;
  }
  const std::optional<OtherCommit> commits = find_other_commit(store, state, options);
  const GitState latest =
      recorded_context(state).value_or(SessionContext()).git.value_or(GitState());
  // An operator may already have moved the run.
  if (!commits || latest.commit == commits->requested ||
      has_only_irrelevant_changes(state, options.root, latest.commit, commits->requested)) {
    return std::nullopt;
  }
  RunOptions suggested = options;  // the command's answers were given for its own commit
  suggested.approve.clear();
  suggested.rerun.clear();
  const CommandLine cancel{"cancel", options.run};
  std::vector<Answer> answers{
      {"to run this commit, end that run and then repeat the command" + new_run_repeats(state),
       {cancel}}};
  if (can_restart_safely(typed, state, options.run)) {
    const Invocation invocation = typed_invocation(options, declared_parameters(modules, options))
                                      .without("--once-for")
                                      .with(typed.placement);
    answers = {
        {"to cancel that run and run this commit", {start_command(invocation, {{"--restart"}})}},
        {"to only end that run", {cancel}}};
  }
  return outdated_run_error(
      typed,
      fmt::format("run {} is unfinished and belongs to commit {}, but this checkout is at {}. Its "
                  "finished steps would not be repeated for this commit",
                  options.run, commit_summary({.commit = commits->started}),
                  commit_summary({.commit = commits->requested})),
      suggested, answers);
}

ResumeFinding find_stop_by_operator(const TypedResume& typed, const RunState& state,
                                    const RunOptions& options) {
  if (!was_stopped_by_operator(state)) {
    return {};
  }
  const std::string& run = options.run;
  const Invocation invocation =
      invocation_of(options, run).without("--approve").with(typed.placement);
  return {.stop = answered_error(
              Code::unfinished_run,
              fmt::format("an operator has stopped run {}, so only a resume continues it", run),
              {{"to see who stopped it", {CommandLine{"status", run}}},
               {"to continue it", {repeated_command(invocation)}},
               {"to end it", {CommandLine{"cancel", run}}}},
              Json{{"run", run}})};
}

}  // namespace runbook
