#include "engine/files/edits/git_commands.h"

#include <fmt/format.h>

#include <map>
#include <system_error>

#include "engine/base/text/shown_text.h"
#include "engine/files/git/checkout.h"
#include "engine/io/process/git_query.h"

namespace runbook {
namespace {

std::string typed_path(const std::filesystem::path& path) {
  std::error_code deleted;
  const std::string relative =
      path.lexically_normal().lexically_proximate(std::filesystem::current_path(deleted));
  return shell_word(relative);
}

}  // namespace

std::string git_command_text(const std::filesystem::path& directory,
                             const std::vector<std::string>& arguments) {
  const std::string place = typed_path(directory);
  std::string command = place == "." ? "git" : "git -C " + place;
  for (const std::string& argument : arguments) {
    command += " " + shell_word(argument);
  }
  return command;
}

std::string switch_command_text(const std::filesystem::path& root, const std::string& commit,
                                const std::string& wanted) {
  if (!git_succeeds(root, {"cat-file", "-e", commit})) {
    return git_command_text(root, {"fetch", "origin", commit}) + " && " +
           git_command_text(root, {"switch", "--detach", commit.substr(0, 12)});
  }
  // Git refuses to switch to a branch that another worktree has checked out.
  const std::string format = "--format=%(if)%(worktreepath)%(then)%(else)%(refname:strip=2)%(end)";
  const std::string branches = run_git(root, {"for-each-ref", format, "--points-at=" + commit,
                                              wanted.empty() ? "refs/heads" : wanted})
                                   .value_or(ProcessResult())
                                   .out;
  // A later step may push the current branch, so never choose among several.
  const std::string branch = branches.substr(0, branches.find('\n'));
  return !branch.empty() && branch + "\n" == branches
             ? git_command_text(root, {"switch", branch})
             : git_command_text(root, {"switch", "--detach", commit.substr(0, 12)});
}

UncommittedFiles uncommitted_files(const std::filesystem::path& root, const EditedFiles& edited) {
  UncommittedFiles files;
  if (edited.empty()) {
    return files;
  }
  const Checkout checkout(root);
  std::map<std::filesystem::path, std::vector<std::string>> tracked;  // by repository or submodule
  std::string untracked;
  for (const auto& [name, ids] : edited) {
    const std::string& committed = version_in(checkout.committed(), name);
    if (checkout.version_of(name) == committed) {
      continue;
    }
    files.names.push_back(name);
    if (!ids.contains(committed.substr(0, committed.find('x')))) {
      continue;  // reverting it would also discard a person's edit
    }
    const std::filesystem::path path = (root / name).lexically_normal();
    if (!committed.empty() || checkout.tracked().contains(name)) {
      const std::filesystem::path top = git_work_tree(path.parent_path());
      tracked[top].push_back(path.lexically_relative(top));
    } else {
      untracked += " " + typed_path(path);
    }
  }
  std::vector<std::string> commands;
  if (!untracked.empty()) {
    commands.push_back("rm --" + untracked);
  }
  for (auto& [top, arguments] : tracked) {
    arguments.insert(arguments.begin(), {"restore", "--staged", "--worktree", "--"});
    commands.push_back(git_command_text(top, arguments));
  }
  if (!checkout.commit().empty()) {  // without Git, the earlier content is unknown
    files.revert_command = fmt::format("{}", fmt::join(commands, " && "));
  }
  return files;
}

}  // namespace runbook
