#include "engine/files/git/git_problem.h"

#include "engine/base/fs/file.h"
#include "engine/base/fs/own_reads.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"
#include "engine/io/process/git_query.h"

namespace runbook {

std::optional<GitProblem> find_git_problem(const std::filesystem::path& root) {
  const std::filesystem::path top = git_work_tree(root);
  if (top.empty()) {
    return std::nullopt;
  }
  // This reads the index, and lists nothing.
  const GitRefs refs(top);
  const FileDescriptor head_announcement = announce_read(refs.own_directory() / "HEAD");
  const FileDescriptor index_announcement = announce_read(refs.own_directory() / "index");
  const std::optional<ProcessResult> result = run_git(top, {"ls-files", "--", ".git"});
  if (!result) {
    if (refs.resolve("HEAD").empty()) {  // .git may only mark the project's root
      return std::nullopt;
    }
    return GitProblem{"git is not on PATH", "install Git"};
  }
  const auto reports = [&result](const char* text) {
    return result->err.find(text) != std::string::npos;
  };
  if (result->exit == 0 || result->signalled || reports("not a git repository (or any")) {
    return std::nullopt;
  }
  if (reports("safe.directory")) {
    return GitProblem{
        "Git refuses this checkout, which belongs to another user",
        "if you trust that user, run as root: git config --system --add safe.directory " +
            shell_word(top.string())};
  }
  return GitProblem{"Git cannot read this checkout (" +
                        one_line(result->err.substr(0, result->err.find('\n')), 200) + ")",
                    reports("not a git repository")
                        ? "restore or mount that Git directory"
                        : "repair the checkout until `git status` works"};
}

}  // namespace runbook
