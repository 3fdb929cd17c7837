#include "engine/resume/checkout/old_commit.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <set>
#include <string_view>
#include <vector>

#include "engine/advice/repeat_from.h"
#include "engine/advice/run_warnings.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/input_changes.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/rewind.h"
#include "engine/resume/checkout/run_commits.h"
#include "engine/resume/code/present_options.h"
#include "engine/session/context/git_state.h"
#include "engine/session/discarded_steps.h"
#include "engine/step/replay/changed_inputs.h"

namespace runbook {
namespace {

/// Returns nothing if the commit lacks the file. `path` is relative to the work tree `top`.
std::optional<std::string> committed_text(const std::filesystem::path& top,
                                          const std::string& commit, const std::string& path) {
  const std::optional<ProcessResult> blob = run_git(top, {"cat-file", "blob", commit + ":" + path});
  return blob && blob->exit == 0 && !blob->truncated ? std::optional(blob->out) : std::nullopt;
}

/// The sessions from which neither the run's own calls nor irrelevant changes lead to `head`, and
/// their commits.
class SupersededCommits {
 public:
  SupersededCommits(const RunState& state, const std::vector<RecordedCommand>& sessions,
                    const std::filesystem::path& root, const std::string& head)
      : state_(state) {
    auto own_moves = recorded_heads(state);
    std::set<std::string> current{head};
    std::string next = head;  // at which the earliest current session so far has started
    const auto is_current = [&current](const std::string& id) { return current.contains(id); };
    for (auto number = static_cast<std::uint32_t>(sessions.size()); number > 0; --number) {
      const RecordedCommand& session = sessions[number - 1];
      std::vector<std::string>& visited = own_moves[number];
      if (!session.first_commit.empty()) {
        visited.insert(visited.begin(), session.first_commit);
      }
      if (std::ranges::any_of(visited, is_current) ||
          (!visited.empty() && has_only_irrelevant_changes(state, root, visited.back(), next))) {
        current.insert(visited.begin(), visited.end());
        next = visited.front();
      } else {
        sessions_.insert(number);
        commits_.insert(visited.begin(), visited.end());
        commits_.insert(session.later_commits.begin(), session.later_commits.end());
      }
    }
    std::erase_if(commits_, is_current);
  }

  /// Returns the commit in the step's result or, if it is unfinished, in that of a kept call.
  std::string named_by(const StepState& step) const {
    if (has_result(step.state)) {
      return named_in(step.value.text(), step.finished);
    }
    for (const CallState* call : state_.calls_of(step)) {
      if (std::string commit = named_in(call->result.text(), call->begun);
          call->end == CallState::End::ok && !commit.empty()) {
        return commit;
      }
    }
    return {};
  }

  /// Returns whether the event belongs to one of those sessions.
  bool includes(Sequence event) const {
    return sessions_.contains(std::ranges::upper_bound(state_.starts, event) -
                              state_.starts.begin());
  }

 private:
  std::string named_in(std::string_view result, Sequence event) const {
    constexpr std::size_t kAbbreviatedLength = 7;
    if (!includes(event)) {
      return {};
    }
    const auto found = std::ranges::find_if(commits_, [&](std::string_view commit) {
      return result.find(commit.substr(0, kAbbreviatedLength)) != std::string_view::npos;
    });
    return found == commits_.end() ? "" : *found;
  }

  const RunState& state_;
  std::set<std::ptrdiff_t> sessions_;
  std::set<std::string> commits_;
};

/// A later commit builds on the step's own, so repeating the step would gain nothing.
bool has_only_committed(const RunState& state, const StepState& step, const StepUsage& usage) {
  return !usage.has_several_effects &&
         std::ranges::count(state.calls_of(step), "git.commit", &CallState::primitive) > 0;
}

/// Returns the event at which the work that a resume keeps of this step last ran Git; 0 if never.
Sequence last_git_use(const RunState& state, const InputHistory& history, const StepState& step) {
  if (has_result(step.state)) {
    const StepUsage* usage = step.state == State::ok ? history.usage_of(step) : nullptr;
    const bool has_used =
        usage != nullptr && usage->has_run_git && !has_only_committed(state, step, *usage);
    return has_used ? step.finished : 0;
  }
  Sequence last = 0;
  for (const CallState* call : state.calls_of(step)) {
    const auto usage = records::kCallFiles.find(state, step.path, std::to_string(call->begun));
    if (usage && usage->has_run_git) {
      last = call->begun;
    }
  }
  return last;
}

/// Reading the journal again is slow, and needless unless HEAD has moved: now, or so that the run
/// has a finding. Returns an empty string otherwise.
std::string head_to_compare(const RunState& state, const RunOptions& options) {
  if (options.purpose != Purpose::run || state.sessions == 0 || options.call_answers != nullptr) {
    return {};
  }
  const std::string head =
      options.submission == 0
          ? read_git_head(options.root).commit
          : string_field(state.submission.value().request.value("git", Json()), "commit");
  const auto is_warning = [](const ReplayWarning& warning) {
    return warning.kind == kOutdatedCommit || warning.kind == kCommitAfterGit;
  };
  const bool has_moved =
      head != latest_start_commit(state) ||
      std::ranges::any_of(replay_warnings(state), is_warning) ||
      std::ranges::any_of(records::kOldCommitWork.all(state),
                          [](const auto& one) { return !one.value.fact.empty(); });
  return has_moved ? head : "";
}

}  // namespace

bool has_only_irrelevant_changes(const RunState& state, const std::filesystem::path& root,
                                 const std::string& old_commit, const std::string& new_commit) {
  const std::filesystem::path top = git_work_tree(root);
  if (top.empty() || commit_or_empty(old_commit).empty() || commit_or_empty(new_commit).empty()) {
    return false;
  }
  const std::optional<ProcessResult> difference =
      run_git(top, {"diff-tree", "-r", "-z", "--name-only", "--no-renames",
                    "--ignore-submodules=none", old_commit, new_commit});
  if (!difference || difference->exit != 0 || difference->truncated || difference->out.empty()) {
    return false;
  }
  for (std::string_view paths = difference->out; !paths.empty();) {
    const std::string path(take_git_field(paths, '\0'));
    const std::string file = name_from_root(root, top, path);
    if (is_incidental_file(file)) {
      continue;
    }
    // Adding on_change answers a question, so it must not raise another.
    const auto before =
        records::kSource.exists(state, file) ? committed_text(top, old_commit, path) : std::nullopt;
    const auto after = before ? committed_text(top, new_commit, path) : std::nullopt;
    if (!before || !after || !differ_only_in_options(*before, *after)) {
      return false;
    }
  }
  return true;
}

std::string OldCommit::finding() const {
  if (!is_in_result) {
    return fmt::format("it ran while Git was used, before HEAD moved to {:.12}.", head);
  }
  return fmt::format("its result still names commit {:.12}, although HEAD has moved to {:.12}.",
                     commit, head);
}

std::string latest_start_commit(const RunState& state) {
  const auto context = recorded_context(state.session, state.created);
  return context && context->git ? context->git->commit : "";
}

std::optional<OldCommit> find_old_commit(Store& store, const RunState& state,
                                         const RunOptions& options) {
  const std::string head = head_to_compare(state, options);
  if (head.empty()) {
    return std::nullopt;
  }
  const SupersededCommits superseded(state, recorded_commands(store, options.run, state),
                                     options.root, head);
  for (const StepState& step : state.steps) {
    const std::string commit =
        step.is_moved || is_ending(step.path) ? "" : superseded.named_by(step);
    if (!commit.empty() && !is_discarded_by(options, state, step.path)) {
      return OldCommit{step.path, commit, head};
    }
  }
  return std::nullopt;
}

std::vector<OldCommit> find_old_git_uses(Store& store, const RunState& state,
                                         const RunOptions& options) {
  const std::string head = head_to_compare(state, options);
  if (head.empty()) {
    return {};
  }
  const SupersededCommits superseded(state, recorded_commands(store, options.run, state),
                                     options.root, head);
  const InputHistory history(state);
  const auto tags = outdated_tags(state, options.root);
  const auto has_old_tag = [&](const std::string& step) {
    return tags.contains(step) ||
           !records::kOldCommitWork.find(state, step, "tag").value_or(OldCommitWork()).fact.empty();
  };
  std::vector<OldCommit> uses;
  for (const StepState& step : state.steps) {
    const Sequence use = last_git_use(state, history, step);
    if (use != 0 && !step.is_moved && !is_ending(step.path) && !has_old_tag(step.path) &&
        superseded.includes(use) && superseded.includes(std::max(use, history.current_at(step))) &&
        !is_discarded_by(options, state, step.path)) {
      uses.push_back({step.path, {}, head, false});
    }
  }
  return uses;
}

}  // namespace runbook
