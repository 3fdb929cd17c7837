#include "engine/session/location/uncommitted_changes.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/edits/git_commands.h"
#include "engine/files/edits/missing_work.h"
#include "engine/files/git/tracked_files.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/session_context.h"
#include "engine/session/context/git_state.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

using GitPaths = std::vector<std::string>;

// The command names the files to keep, because `git stash` rejects the path of a staged deletion.
std::string stash_command_text(const std::filesystem::path& top, const GitPaths& stashed,
                               const GitPaths& kept) {
  std::vector<std::string> arguments{"stash", "push"};
  for (const std::string& path : kept) {
    arguments.push_back(":(exclude,literal)" + path);
  }
  std::string command = git_command_text(top, arguments);
  for (const std::string& path : stashed) {
    if (git_work_tree(top / path) == top / path) {
      command +=
          fmt::format(" && {} && {}", git_command_text(top / path, {"stash", "push"}),
                      git_command_text(top, {"submodule", "update", "--recursive", "--", path}));
    }
  }
  return command;
}

}  // namespace

void reject_uncommitted_changes(const RunState& state, const RunOptions& options,
                                const std::vector<std::string>& run_files) {
  const GitState before =
      recorded_context(state).value_or(SessionContext()).git.value_or(GitState());
  GitPaths modified;
  const GitState here = inspect_git(options.root, &modified);
  if (!before.changes || !here.changes || here.commit.empty() || here.changes == before.changes) {
    return;
  }
  const std::filesystem::path top = git_work_tree(options.root);
  const auto is_run_file = [&](const std::string& path) {
    const std::string name = name_from_root(options.root, top, path);
    return std::ranges::any_of(run_files, [&name](const std::string& own) {
      return is_under(name, own) || is_under(own, name);
    });
  };
  const auto stop = [&](const char* difference, const GitPaths& paths, const std::string& remedy) {
    throw Error(Code::run_outdated,
                fmt::format("run {} last ran in {}, {} uncommitted changes of {}", options.run,
                            directory_text(state, state.last), difference,
                            plain_text(file_list(paths, ", "))),
                fmt::format("{} {}\nor run the remaining steps with the files here, under the "
                            "approvals already given: {}",
                            remedy, repeated_command(options, options.run, {}),
                            repeated_command(options, options.run, "--accept-changes")),
                Json{{"run", options.run}});
  };

  GitPaths added;
  GitPaths shared;
  for (const std::string& path : modified) {
    if (!is_run_file(path)) {
      (std::ranges::count(before.files, path) == 0 ? added : shared).push_back(path);
    }
  }
  if (!added.empty()) {
    stop("without this checkout's", added,
         "set your changes aside: " + stash_command_text(top, added, shared) + " &&");
  }

  // A file that only changed during the session is the work of a step, which has its own checks.
  GitPaths missing = recorded_context(state.session, state.created)
                         .value_or(SessionContext())
                         .git.value_or(GitState())
                         .files;
  std::erase_if(missing, [&](const std::string& path) {
    return std::ranges::count(before.files, path) == 0 || std::ranges::count(shared, path) > 0 ||
           is_run_file(path) || !git_succeeds(top, {"cat-file", "-e", "HEAD:" + path});
  });
  if (!missing.empty()) {
    stop("and this checkout lacks its", missing,
         "resume there, or make the same changes here, then:");
  }
}

}  // namespace runbook
