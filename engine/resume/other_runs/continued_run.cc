#include "engine/resume/other_runs/continued_run.h"

#include <algorithm>
#include <vector>

#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/submission.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/resume/checkout/old_commit.h"
#include "engine/resume/checkout/run_commits.h"
#include "engine/session/admission.h"
#include "engine/session/context/differences.h"
#include "engine/session/context/git_state.h"

namespace runbook {

std::optional<OtherCommit> find_other_commit(Store& store, const RunState& state,
                                             const RunOptions& options) {
  const GitState here = read_git_head(options.root);
  if (here.commit.empty()) {
    return std::nullopt;
  }
  std::vector<RecordedCommand> commands = recorded_commands(store, options.run, state);
  if (commands.empty() && state.submission) {
    const Json git = state.submission->request.value("git", Json());
    commands.push_back({.first_commit = string_field(git, "commit")});
  }
  if (commands.empty()) {
    return std::nullopt;
  }
  std::vector<std::string> own{commands.front().first_commit};
  for (const RecordedCommand& command : commands) {
    if (std::ranges::count(own, command.first_commit) > 0) {
      own.insert(own.end(), command.later_commits.begin(), command.later_commits.end());
    }
  }
  const auto is_other = [&here](const std::string& commit) {
    return std::ranges::any_of(
        context_differences({.git = GitState{.commit = commit}}, {.git = here}),
        [](const ContextDifference& difference) { return !difference.is_unknown; });
  };
  if (!std::ranges::all_of(own, is_other) ||
      has_only_irrelevant_changes(state, options.root, own.back(), here.commit)) {
    return std::nullopt;
  }
  return OtherCommit{.started = own.front(), .requested = here.commit};
}

bool was_stopped_by_operator(const RunState& state) {
  const auto is_stop = [](const Json& error) {
    return string_field(error, "code") == code_text(Code::run_stopped);
  };
  return !is_submitted(state) &&
         (is_stop(state.error) || (runs_on_cluster(state) && is_stop(state.submission->error)));
}

bool has_left_first_directory(const RunOptions& options, const RunState& state) {
  return state.directories.empty() ||
         first_directory_id(state, state.directories.front()) !=
             first_directory_id(state, state.directories.back()) ||
         is_other_directory(options, state);
}

bool is_blocked_by_file(const RunState& state, const std::string& run) {
  if (refusal_to_restart(state, run)) {
    return false;
  }
  return std::ranges::any_of(unanswered_conflicts(state), [&state](const ReplayConflict& conflict) {
    const StopKind kind = conflict.row().kind;
    return kind == StopKind::changed_input || (kind == StopKind::changed_command_input &&
                                               !file_changes(state, InputHistory(state)).empty());
  });
}

}  // namespace runbook
