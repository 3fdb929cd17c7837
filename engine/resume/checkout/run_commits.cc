#include "engine/resume/checkout/run_commits.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <variant>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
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
#include "engine/resume/checkout/old_commit.h"
#include "engine/session/context/git_state.h"
#include "engine/session/discarded_steps.h"
#include "engine/session/given_answers.h"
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

/// Returns "the branch main" or "a detached HEAD".
std::string branch_text(const std::string& branch) {
  return branch.starts_with(kBranchPrefix)
             ? "the branch " + one_line(branch.substr(kBranchPrefix.size()))
             : "a detached HEAD";
}

/// Returns the branch that the last session left, if the checkout has another one now, and the run
/// has work that belongs to it. An empty name stands for a detached HEAD.
std::optional<std::string> left_branch(const RunState& state, const std::string& here) {
  const bool has_work = !state.calls.empty() || !state.questions.empty() ||
                        std::ranges::any_of(state.steps, has_result, &StepState::state);
  if (!has_work || is_job_session(state.session) ||
      !state.session.options.contains(kSessionBranch)) {
    return std::nullopt;
  }
  const std::string& first = string_field(state.session.options, kSessionBranch);
  const std::map<std::string, LeftRef> refs = left_refs(state, {});
  const std::string& last = refs.contains(kCurrentBranch) ? refs.at(kCurrentBranch).id : first;
  return here == first || here == last ? std::nullopt : std::optional(last);
}

/// In the run's own directory, another commit on the same branch is usually a fix. A new container
/// may instead be a CI job with a detached HEAD that reuses the workspace.
bool stops_at_other_commit(const RunState& state, const RunOptions& options, bool is_elsewhere) {
  return is_elsewhere ||
         (options.call_answers == nullptr && !is_job_session(state.session) &&
          (left_branch(state, GitRefs(options.root).current_branch()) ||
           (is_other_container(options, state.session) && keeps_approval(state, options))));
}

/// `place` is "at this commit" or "on this branch".
Error other_head_error(const RunOptions& options, const std::string& cluster,
                       const std::string& message, const char* place, std::string preparation,
                       const std::string& left) {
  Invocation invocation = invocation_of(options, options.run);
  if (!cluster.empty()) {
    invocation = invocation.with({option_with_value("--on", cluster)});
  }
  CommandLine resume = repeated_command(invocation);
  resume.preparation = std::move(preparation);
  return answered_error(
      Code::run_outdated, message,
      {{"check out the run's commit", {resume}},
       {fmt::format("or run the remaining steps {}, under the approvals already given", place),
        {repeated_command(invocation, {{"--accept-changes"}})}}},
      Json{{"run", options.run}, {"commit", left}});
}

/// A step that commits or pushes HEAD would use the other branch. A detached HEAD has none. The
/// branches of a run that has switched are compared with its other work.
std::optional<Error> other_branch_error(const RunState& state, const RunOptions& options,
                                        const std::string& cluster, const std::string& commit) {
  if (options.accept_changes || options.call_answers != nullptr) {
    return std::nullopt;
  }
  const std::string here = GitRefs(options.root).current_branch();
  const std::string left = left_branch(state, here).value_or("");
  if (!here.empty() && !left.empty() && !left_refs(state, {}).contains(kCurrentBranch)) {
    return other_head_error(options, cluster,
                            fmt::format("run {} last ran on {}, but this checkout is on {}",
                                        options.run, branch_text(left), branch_text(here)),
                            "on this branch", switch_command_text(options.root, commit, left),
                            commit);
  }
  return std::nullopt;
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

CommitFinding check_run_commit(Store& store, const RunState& state, const RunOptions& options,
                               bool is_elsewhere, const std::string& cluster) {
  const std::string here = read_git_head(options.root).commit;
  std::string left = commit_or_empty(
      recorded_context(state).value_or(SessionContext()).git.value_or(GitState()).commit);
  if (options.purpose != Purpose::run || here.empty() || left.empty()) {
    return {};
  }
  const std::vector<RecordedCommand> sessions =
      here == left ? std::vector<RecordedCommand>() : recorded_commands(store, options.run, state);
  const std::vector<std::string> commits = commits_since_move(sessions);
  if (here == left || std::ranges::count(commits, here) > 0) {
    return {.stop = other_branch_error(state, options, cluster, here)};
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
    const std::string branch = GitRefs(options.root).current_branch();
    const std::optional<std::string> earlier = left_branch(state, branch);
    return {
        .stop = other_head_error(
            options, cluster,
            fmt::format("run {} last ran at commit {:.12} in {}, but this checkout is at {:.12}{}",
                        options.run, left, directory_text(state, state.last), here,
                        earlier ? ", on " + branch_text(branch) : ""),
            "at this commit",
            switch_command_text(options.root, offered, is_unavailable ? "" : earlier.value_or("")),
            left)};
  }
  if (recorded_other_commit(state).value_or(OtherCommit()).requested == here) {
    return {};  // `run --continue` has recorded its own warning
  }
  const records::Warning warning{
      .kind = stop_name(StopKind::changed_commit),
      .call = {},
      .text = fmt::format("the run was at commit {:.12}, and was resumed at commit {:.12}", left,
                          here)};
  return {.warning = records::kReplayWarning.event(warning, warning.kind + " " + here)};
}

}  // namespace runbook
