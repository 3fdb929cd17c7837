#include "engine/session/location/run_commits.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/edits/git_commands.h"
#include "engine/files/git/git_refs.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/load.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/stops/other_commit.h"
#include "engine/journal/submission.h"
#include "engine/session/context/git_state.h"
#include "engine/session/given_answers.h"
#include "engine/session/location/old_commit.h"
#include "engine/session/location/working_directory.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

/// Returns the commits of the sessions since an operator last moved the run. At an earlier one of
/// these, a checkout only lacks the run's own commits, which missing_git_work() reports and --rerun
/// can make again.
std::vector<std::string> commits_since_move(const std::vector<RecordedCommand>& sessions) {
  std::vector<std::string> commits;
  for (const RecordedCommand& session : sessions) {
    if (!session.first_commit.empty() && std::ranges::count(commits, session.first_commit) == 0) {
      commits = {session.first_commit};
    }
    commits.insert(commits.end(), session.later_commits.begin(), session.later_commits.end());
  }
  return commits;
}

/// Returns whether the session would continue under an approval that was given earlier.
bool keeps_approval(const RunState& state, const RunOptions& options) {
  return std::ranges::any_of(state.questions, [&](const auto& entry) {
    const auto& [path, question] = entry;
    const StepState* step = state.find_step(path);
    return step != nullptr && step->kind == Kind::gate && question.answer &&
           question.answer->verdict == "approved" && !is_discarded_by(options, state, path);
  });
}

/// In the run's own directory, another commit is usually a fix. A new container may instead be a CI
/// job of another branch that reuses the workspace.
bool stops_at_other_commit(const RunState& state, const RunOptions& options, bool is_elsewhere) {
  return is_elsewhere ||
         (options.call_answers == nullptr && !is_job_session(state.session) &&
          is_other_container(options, state.session) && keeps_approval(state, options));
}

}  // namespace

std::vector<RecordedCommand> recorded_commands(Store& store, const std::string& run,
                                               const RunState& state) {
  std::vector<RecordedCommand> commands;
  auto heads = recorded_heads(state);
  std::string archive;
  store.read_events(run, 0, [&](StoredEvent& stored) {
    if (!stored.step.empty()) {
      return;
    }
    const Event event = decode(std::move(stored));
    if (const auto* started = std::get_if<event::SessionStarted>(&event.payload)) {
      const auto context = recorded_context(*started, state.created).value_or(SessionContext());
      commands.push_back({.first_commit = context.git.value_or(GitState()).commit});
      commands.back().later_commits = heads[static_cast<std::uint32_t>(commands.size())];
      commands.back().git.commit = commands.back().first_commit;
      commands.back().archive = is_job_session(*started) ? archive : "";
      if (started->options.contains(kGivenAnswers)) {
        commands.back().answers = started->options.at(kGivenAnswers);
      }
    } else if (const auto* recorded = std::get_if<event::ValueRecorded>(&event.payload)) {
      const Json* git = records::kGitAtEnd.read(*recorded);
      if (git != nullptr && !commands.empty() && !string_field(*git, "commit").empty()) {
        commands.back().later_commits.push_back(string_field(*git, "commit"));
        commands.back().git = git->get<GitState>();
      } else if (const Json* submission = records::kSubmission.read(*recorded)) {
        archive = string_field(submission->at("request"), "files");
      }
    }
  });
  return commands;
}

std::optional<event::ValueRecorded> check_run_commit(Store& store, const RunState& state,
                                                     const RunOptions& options, bool is_elsewhere,
                                                     const std::string& cluster) {
  const std::string here = read_git_head(options.root).commit;
  std::string left = commit_or_empty(
      recorded_context(state).value_or(SessionContext()).git.value_or(GitState()).commit);
  if (options.purpose != Purpose::run || here.empty() || left.empty() || here == left) {
    return std::nullopt;
  }
  const std::vector<RecordedCommand> sessions = recorded_commands(store, options.run, state);
  const std::vector<std::string> commits = commits_since_move(sessions);
  if (std::ranges::count(commits, here) > 0) {
    return std::nullopt;
  }
  if (!sessions.back().later_commits.empty()) {  // a killed session has no recorded end
    left = commit_or_empty(sessions.back().later_commits.back());
  }
  if (!options.accept_changes && stops_at_other_commit(state, options, is_elsewhere)) {
    // The run may not have pushed its own commit. At its base, the next stop offers a fetch and a
    // rerun.
    const bool is_unavailable =
        !recorded_heads(state).empty() && !git_succeeds(options.root, {"cat-file", "-e", left});
    const std::string offered = is_unavailable ? commit_or_empty(commits.at(0)) : left;
    Invocation invocation = invocation_of(options, options.run);
    if (!cluster.empty()) {
      invocation = invocation.with({option_with_value("--on", cluster)});
    }
    CommandLine resume = repeated_command(invocation);
    resume.preparation = switch_command_text(options.root, offered);
    throw answered_error(
        Code::run_outdated,
        fmt::format("run {} last ran at commit {:.12} in {}, but this checkout is at {:.12}",
                    options.run, left, directory_text(state, state.last), here),
        {{"check out the run's commit", {resume}},
         {"or run the remaining steps at this commit, under the approvals already given",
          {repeated_command(invocation, {{"--accept-changes"}})}}},
        Json{{"run", options.run}, {"commit", left}});
  }
  if (recorded_other_commit(state).value_or(OtherCommit()).requested == here) {
    return std::nullopt;  // `run --continue` has recorded its own warning
  }
  const bool is_unreviewed = !options.accept_changes && keeps_approval(state, options) &&
                             state.places.back().host != host_name();
  const records::Warning warning{
      .kind = stop_name(StopKind::changed_commit),
      .call = {},
      .text =
          fmt::format("the run was at commit {:.12}, and was resumed at commit {:.12}", left, here),
      .notice = is_unreviewed ? "commit_after_approval" : ""};
  return records::kReplayWarning.event(warning, warning.kind + " " + here);
}

std::optional<std::string> other_branch_warning(const RunState& state, const RunOptions& options) {
  const std::string before = string_field(state.session.options, kSessionBranch);
  const std::string here = GitRefs(options.root).current_branch();
  if (!before.starts_with(kBranchPrefix) || here.empty() || here == before ||
      left_refs(state, {}).contains(kCurrentBranch)) {
    return std::nullopt;
  }
  return plain_text(
      fmt::format("the run was on the branch {0}, and was resumed on {1}. A step that commits or "
                  "pushes HEAD uses {1}",
                  before.substr(kBranchPrefix.size()), here.substr(kBranchPrefix.size())));
}

}  // namespace runbook
