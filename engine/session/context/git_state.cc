#include "engine/session/context/git_state.h"

#include <fmt/core.h>

#include <cstddef>
#include <map>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/log.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/valid_text.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/terraform_inputs.h"
#include "engine/io/process/git_query.h"
#include "engine/io/process/process.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostModifiedNames = 5;
constexpr std::size_t kMostModifiedBytes = std::size_t{64} << 20U;
constexpr const char* kUntrackedMode = "untracked";

struct GitStatus {
  std::string commit;
  std::map<std::string, std::string> modes;  ///< of the modified paths, in the work tree
};

bool is_untracked_terraform_input(const std::string& entry) {
  return (entry.starts_with("? ") || entry.starts_with("! ")) &&
         is_terraform_input(entry.substr(2));
}

/// Parses `git status --porcelain=v2 --branch -z --no-renames`.
GitStatus parse_git_status(const std::string& output) {
  constexpr std::string_view kCommitLine = "# branch.oid ";
  GitStatus status;
  std::istringstream entries(output);
  for (std::string entry; std::getline(entries, entry, '\0');) {
    const bool is_unmerged = entry.starts_with("u ");
    if (entry.starts_with(kCommitLine)) {
      status.commit = commit_or_empty(entry.substr(kCommitLine.size()));
    } else if (is_untracked_terraform_input(entry)) {
      status.modes[entry.substr(2)] = kUntrackedMode;
    } else if (is_unmerged || entry.starts_with("1 ")) {
      const auto from_field = [&entry](int field) {
        std::size_t start = 0;
        for (; field > 0; --field) {
          start = entry.find(' ', start) + 1;
        }
        return entry.substr(start);
      };
      status.modes[from_field(is_unmerged ? 10 : 8)] = from_field(is_unmerged ? 6 : 5).substr(0, 6);
    }
  }
  return status;
}

/// One inspection of a repository and its submodules. Its methods throw Error or Cancelled.
class GitInspection {
 public:
  GitInspection(Loop& loop, std::chrono::milliseconds limit, CancelPtr cancel)
      : processes_(loop, nullptr, {}),
        deadline_(std::chrono::steady_clock::now() + limit),
        cancel_(std::move(cancel)) {}

  Task<GitState> inspect(fs::path tree, std::vector<std::string>* modified) {
    ProcessSpec command = status_command(tree);
    const ProcessResult result = co_await processes_.run(std::move(command), cancel_);
    if (result.exit != 0 || result.signalled || result.truncated) {
      throw Error(Code::file_unreadable, "git status failed: " + result.err);
    }
    const GitStatus status = parse_git_status(result.out);
    GitState git{.commit = status.commit};
    std::string listing;
    for (const auto& entry : status.modes) {
      const fs::path path = tree / entry.first;
      std::string content;
      if (entry.second == "160000" && git_work_tree(path) == path) {
        const GitState submodule = co_await inspect(path, nullptr);
        content = submodule.commit + submodule.changes.value_or("");
      } else {
        content = content_of(path);
      }
      listing += fmt::format("{} {} {}\n", entry.second, to_hex(sha256(content)), entry.first);
      if (modified != nullptr && entry.second != kUntrackedMode) {
        modified->push_back(entry.first);
      }
      if (git.files.size() <= kMostModifiedNames) {
        git.files.push_back(git.files.size() < kMostModifiedNames ? valid_text(entry.first) : "…");
      }
    }
    Redactor redactor;  // a modified file may hold a password, so the fingerprint is a slow one
    git.changes = listing.empty() ? "" : SecretVault("git", redactor).fingerprint(listing);
    co_return git;
  }

 private:
  std::chrono::milliseconds require_time() const {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(deadline_ - std::chrono::steady_clock::now());
    if (left.count() <= 0) {
      throw Error(Code::timed_out, "reading the Git state took too long");
    }
    return left;
  }

  ProcessSpec status_command(const fs::path& tree) const {
    ProcessSpec command = git_query_command(
        tree, {"status", "--porcelain=v2", "--branch", "--no-ahead-behind", "-z", "--no-renames",
               "--untracked-files=normal", "--ignored=matching", "--ignore-submodules=untracked"});
    command.timeout = require_time();
    return command;
  }

  std::string content_of(const fs::path& path) {
    require_time();
    std::error_code deleted;
    if (fs::is_symlink(path, deleted)) {
      return fs::read_symlink(path, deleted).string();
    }
    std::string content = fs::is_regular_file(path, deleted) ? read_file(path, bytes_left_) : "";
    bytes_left_ -= content.size();
    return content;
  }

  Processes processes_;
  std::chrono::steady_clock::time_point deadline_;
  CancelPtr cancel_;
  std::size_t bytes_left_ = kMostModifiedBytes;
};

Task<void> await_git_state(Loop& loop, fs::path root, GitState& git,
                           std::vector<std::string>* modified) {
  const CancelPtr never;
  git = co_await inspect_git(loop, root, kGitTimeLimit, never, modified);
}

}  // namespace

GitState read_git_head(const fs::path& root) {
  return {.commit = GitRefs(root).resolve("HEAD")};
}

Task<GitState> inspect_git(Loop& loop, fs::path root, std::chrono::milliseconds limit,
                           CancelPtr cancel, std::vector<std::string>* modified) {
  if (const fs::path tree = git_work_tree(root); !tree.empty()) {
    try {
      GitInspection inspection(loop, limit, std::move(cancel));
      co_return co_await inspection.inspect(tree, modified);
    } catch (const Error& error) {
      log_debug(error.message);
    } catch (const Cancelled&) {
      log_debug("git status was interrupted");
    }
  }
  co_return read_git_head(root);
}

GitState inspect_git(const fs::path& root, std::vector<std::string>* modified) {
  SystemClock clock;
  Loop loop(clock);
  GitState git;
  loop.spawn(await_git_state(loop, root, git, modified));
  loop.run();
  return git;
}

}  // namespace runbook
