// The part of missing_work.h that compares the Git state.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "engine/base/error.h"
#include "engine/files/edits/git_commands.h"
#include "engine/files/edits/missing_work.h"
#include "engine/files/git/checkout.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/git_work.h"
#include "engine/io/process/git_query.h"

namespace runbook {
namespace {

class GitComparison {
 public:
  GitComparison(const std::filesystem::path& root, std::map<std::string, LeftRef> left,
                const SecretVault& vault)
      : top_(git_work_tree(root).empty() ? root : git_work_tree(root)),
        here_(root),
        left_(std::move(left)),
        vault_(vault) {}

  std::vector<MissingWork> run() {
    compare_head();
    compare_branches();
    compare_tags();
    if (const LeftRef& history = left_[kFullHistory]; !history.id.empty() && here_.is_shallow()) {
      add(history, {.kind = WorkKind::advisory, .subject = "the fetched history"});
    }
    compare_submodule_commits();
    compare_submodule_edits();
    compare_index();
    return std::move(missing_);
  }

 private:
  using WorkKind = MissingWork::Kind;

  /// Names with the same finding.
  struct Names {
    std::vector<std::string> names, steps;

    void add(const std::string& name, const LeftRef& ref) {
      names.push_back(name);
      add_distinct_steps(steps, ref.steps);
    }
  };

  /// Returns the existing entries with this prefix, by the rest of their name.
  std::map<std::string, LeftRef> left_under(std::string_view prefix) const {
    std::map<std::string, LeftRef> refs;
    for (const auto& [name, ref] : left_) {
      if (name.starts_with(prefix) && !ref.id.empty()) {
        refs.emplace(name.substr(prefix.size()), ref);
      }
    }
    return refs;
  }

  bool has_object(const std::string& id) const {
    return git_succeeds(top_, {"cat-file", "-e", commit_or_empty(id)});
  }
  bool contains(const std::string& tip, const std::string& commit) const {
    return tip == commit ||
           git_succeeds(top_, {"merge-base", "--is-ancestor", commit_or_empty(commit), tip});
  }

  void add(const LeftRef& ref, MissingWork work) {
    add_distinct_steps(work.steps, ref.steps);
    missing_.push_back(std::move(work));
  }
  void add(const Names& group, MissingWork work) {
    if (!group.names.empty()) {
      work.subject += file_list(group.names, ", ");
      work.steps = group.steps;
      missing_.push_back(std::move(work));
    }
  }

  /// Git rejects this command unless it is a fast-forward, so it loses no commit.
  std::string advance_command(const std::string& branch, const std::string& commit) const {
    if (here_.current_branch() == std::string(kBranchPrefix) + branch) {
      return git_command_text(top_, {"merge", "--ff-only", commit});
    }
    return git_command_text(top_, {"fetch", ".", commit + ":" + branch});
  }

  std::string switch_command(const std::string& branch, const std::string& commit) const {
    const std::string tip = here_.resolve(std::string(kBranchPrefix) + branch);
    if (tip.empty() && here_.resolve("refs/remotes/origin/" + branch) == commit) {
      return git_command_text(top_, {"switch", branch});  // also sets the upstream
    }
    if (tip.empty()) {
      return git_command_text(top_, {"switch", "-c", branch, commit.substr(0, 12)});
    }
    return (tip == commit ? "" : advance_command(branch, commit) + " && ") +
           git_command_text(top_, {"switch", branch});
  }

  /// Returns nothing if the repository has the commit.
  std::string fetch_command(const std::string& commit) const {
    return has_object(commit) ? "" : git_command_text(top_, {"fetch", "origin", commit});
  }

  /// Advances the current branch only if the run has done that too.
  std::string head_command(const std::string& commit) const {
    const auto branch = left_.find(here_.current_branch());
    if (branch == left_.end() || branch->second.id != commit) {
      return switch_command_text(top_, commit);
    }
    const std::string fetch = fetch_command(commit);
    return (fetch.empty() ? "" : fetch + " && ") +
           advance_command(branch->first.substr(kBranchPrefix.size()), commit);
  }

  /// Later steps build on HEAD, so the run's commit and branch must be checked out.
  void compare_head() {
    const LeftRef& head = left_["HEAD"];
    const LeftRef& branch = left_[kCurrentBranch];
    const std::string present = here_.resolve("HEAD");
    const bool lacks_commit = !head.id.empty() && !contains(present, head.id);
    // A successor of the run's commit passes, unless the run has gone back from that very commit.
    const bool is_ahead =
        !lacks_commit && present != head.id && std::ranges::count(head.former, present) > 0;
    const bool lacks_branch = !branch.id.empty() && branch.id != branch.former.at(0) &&
                              branch.id != here_.current_branch();
    if (lacks_commit) {
      add(head, {.kind = WorkKind::ref,
                 .subject = fmt::format("the run's commit {:.12}", head.id),
                 .reason = has_object(head.id) ? "it is not checked out" : "",
                 .command = lacks_branch ? fetch_command(head.id) : head_command(head.id)});
    }
    if (lacks_branch) {
      const std::string name = branch.id.substr(kBranchPrefix.size());
      add(branch,
          {.kind = WorkKind::unsaved,
           .subject = "the run's switch to the branch " + name,
           .command = present.empty()
                          ? ""
                          : switch_command(name, lacks_commit || is_ahead ? head.id : present)});
    } else if (is_ahead) {
      add(head, {.kind = WorkKind::unsaved,
                 .subject = fmt::format("the run's switch to the earlier commit {:.12}", head.id),
                 .command = switch_command_text(top_, head.id)});
    }
  }

  /// A command fails on an absent branch, but would push an outdated one without a complaint.
  void compare_branches() {
    const bool lacks_head = !missing_.empty();
    for (const auto& [name, ref] : left_under(kBranchPrefix)) {
      const std::string tip = here_.resolve(std::string(kBranchPrefix) + name);
      const bool is_at_head = ref.id == left_.at("HEAD").id;
      if ((is_at_head && (lacks_head || tip.empty())) || (!tip.empty() && contains(tip, ref.id))) {
        continue;
      }
      const std::string commit =
          fmt::format("the run's commit {:.12} on the branch {}", ref.id, name);
      if (ref.is_fetched) {
        add(ref,
            {.kind = WorkKind::advisory, .subject = "the fetched state of the branch " + name});
      } else if (!has_object(ref.id)) {
        add(ref, {.kind = WorkKind::ref, .subject = commit, .command = fetch_command(ref.id)});
      } else if (!tip.empty()) {
        add(ref, {.kind = WorkKind::unsaved,
                  .subject = commit,
                  .command = advance_command(name, ref.id)});
      }
    }
  }

  void compare_tags() {
    Names made;
    Names fetched;
    for (const auto& [name, ref] : left_under(kTagPrefix)) {
      if (here_.resolve(std::string(kTagPrefix) + name) != ref.id) {
        (ref.is_fetched ? fetched : made).add(name, ref);
      }
    }
    std::vector<std::string> fetch{"fetch", "origin"};  // fails unless the tags were pushed
    for (const std::string& name : made.names) {
      fetch.insert(fetch.end(), {"tag", name});
    }
    add(made, {.kind = WorkKind::ref,
               .subject = made.names.size() == 1 ? "the run's tag " : "the run's tags ",
               .command = git_command_text(top_, fetch)});
    add(fetched, {.kind = WorkKind::advisory,
                  .subject = fetched.names.size() == 1 ? "the fetched tag " : "the fetched tags "});
  }

  /// An absent submodule is like a missing download, which later steps may not need.
  void compare_submodule_commits() {
    for (const auto& [path, ref] : left_under(kSubmoduleCommitPrefix)) {
      if (!is_initialized_submodule(top_ / path)) {
        add(ref, {.kind = WorkKind::advisory, .subject = "the files of the submodule " + path});
      } else if (work_fingerprint(vault_, GitRefs(top_ / path).resolve("HEAD")) != ref.id) {
        add(ref, {.kind = WorkKind::unsaved,
                  .subject = "the run's version of the submodule " + path,
                  .reason = "it is at another commit here"});
      }
    }
  }

  void compare_submodule_edits() {
    Names edited;
    for (const auto& [name, ref] : left_under(kSubmoduleEditPrefix)) {
      if (work_fingerprint(vault_, read_source_version(top_ / name)) != ref.id) {
        edited.add(name, ref);
      }
    }
    add(edited, {.kind = WorkKind::unsaved,
                 .subject = "the run's edits of ",
                 .reason = "edits in a submodule that a step has initialized are not saved"});
  }

  void compare_index() {
    const std::map<std::string, LeftRef> staged = left_under(kStagedPrefix);
    if (staged.empty()) {
      return;
    }
    GitWork entries;
    GitWork staged_here;
    std::string problem;
    try {
      entries = index_entries(top_);
      staged_here = staged_work(top_, here_.resolve("HEAD"));
    } catch (const Error& error) {
      problem = error.message;
    }
    Names added;
    Names deleted;
    Names different;
    for (const auto& [path, ref] : staged) {
      const std::string name = std::string(kStagedPrefix) + path;
      if (problem.empty() && work_fingerprint(vault_, version_in(entries, name)) == ref.id) {
        continue;
      }
      if (!problem.empty() || staged_here.contains(name)) {
        different.add(path, ref);
      } else {
        (ref.id == kStagedDeletion ? deleted : added).add(path, ref);
      }
    }
    const auto command = [this](std::vector<std::string> arguments, const Names& group) {
      arguments.insert(arguments.end(), group.names.begin(), group.names.end());
      return git_command_text(top_, arguments);
    };
    add(added, {.kind = WorkKind::staged,
                .subject = "the run's staged changes of ",
                .command = command({"add", "-f", "--"}, added)});
    add(deleted, {.kind = WorkKind::staged,
                  .subject = "the run's staged deletion of ",
                  .command = command({"rm", "-q", "--cached", "--"}, deleted)});
    add(different, {.kind = WorkKind::staged,
                    .subject = "the run's staged changes of ",
                    .reason = problem.empty() ? "another version is staged here" : problem});
  }

  std::filesystem::path top_;
  GitRefs here_;
  std::map<std::string, LeftRef> left_;
  const SecretVault& vault_;
  std::vector<MissingWork> missing_;
};

}  // namespace

std::vector<MissingWork> missing_git_work(const std::filesystem::path& root, const RunState& state,
                                          const std::vector<std::string>& rerun,
                                          const SecretVault& vault) {
  return GitComparison(root, left_refs(state, rerun), vault).run();
}

}  // namespace runbook
