#include "engine/session/context/git_state.h"

#include <fmt/core.h>
#include <fnmatch.h>

#include <algorithm>
#include <cstddef>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/file.h"
#include "engine/base/hash.h"
#include "engine/base/log.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/valid_text.h"
#include "engine/files/tracked_files.h"
#include "engine/io/process/process.h"
#include "engine/session/context/terraform_inputs.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostModifiedNames = 5;
constexpr std::size_t kMostModifiedBytes = std::size_t{64} << 20U;

/// Returns an empty string if the file cannot be read.
std::string git_file_line(const fs::path& file) {
  std::string line;
  if (std::error_code absent; fs::is_regular_file(file, absent)) {
    std::ifstream stream(file);
    std::getline(stream, line);
  }
  return line;
}

/// Returns the first "COMMIT NAME" line that starts after `offset`; empty at the end of the file.
std::string packed_ref_after(std::ifstream& stream, std::streamoff offset) {
  std::string line;
  stream.clear();
  std::getline(stream.seekg(offset), line);
  while (std::getline(stream, line)) {
    if (!line.starts_with('^')) {
      return line;
    }
  }
  return {};
}

/// Uses a binary search, because the file can have many megabytes. Git sorts it after a header.
std::string find_packed_ref(const fs::path& file, const std::string& name) {
  std::ifstream stream(file, std::ios::ate);
  std::streamoff low = 0;
  std::streamoff high = stream.tellg();
  while (low < high) {
    const std::streamoff middle = low + (high - low) / 2;
    const std::string line = packed_ref_after(stream, middle);
    const std::size_t space = line.find(' ');
    const int order = space == std::string::npos ? 1 : line.substr(space + 1).compare(name);
    if (order == 0) {
      return line.substr(0, space);
    }
    if (order < 0) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return {};
}

std::string commit_or_empty(const std::string& text) {
  const bool has_length = text.size() == 40 || text.size() == 64;
  return has_length && std::ranges::all_of(text, is_hex_digit) ? text : "";
}

struct GitStatus {
  std::string commit;
  std::map<std::string, std::string> modes;  ///< of the modified paths, in the work tree
};

bool is_untracked_terraform_input(const std::string& entry) {
  return (entry.starts_with("? ") || entry.starts_with("! ")) &&
         std::ranges::any_of(kTerraformInputs,
                             [name = fs::path(entry.substr(2)).filename()](const char* pattern) {
                               return fnmatch(pattern, name.c_str(), FNM_PERIOD) == 0;
                             });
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
      status.modes[entry.substr(2)] = "untracked";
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

  Task<GitState> inspect(fs::path tree) {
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
        const GitState submodule = co_await inspect(path);
        content = submodule.commit + submodule.changes.value_or("");
      } else {
        content = content_of(path);
      }
      listing += fmt::format("{} {} {}\n", entry.second, to_hex(sha256(content)), entry.first);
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
    ProcessSpec command;
    command.argv = {"git",
                    "--no-optional-locks",
                    "-c",
                    "core.fsmonitor=",
                    "status",
                    "--porcelain=v2",
                    "--branch",
                    "--no-ahead-behind",
                    "-z",
                    "--no-renames",
                    "--untracked-files=normal",
                    "--ignored=matching",
                    "--ignore-submodules=untracked"};
    command.cwd = tree;
    command.unset = {"GIT_DIR", "GIT_WORK_TREE", "GIT_COMMON_DIR", "GIT_INDEX_FILE"};
    command.timeout = require_time();
    command.grace = std::chrono::milliseconds(20);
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

Task<void> await_git_state(Loop& loop, fs::path root, GitState& git) {
  const CancelPtr never;
  git = co_await inspect_git(loop, root, kGitTimeLimit, never);
}

}  // namespace

GitState read_git_head(const fs::path& root) {
  constexpr std::string_view kLink = "gitdir: ";
  constexpr std::string_view kSymbolic = "ref: ";
  const fs::path tree = git_work_tree(root);
  if (tree.empty()) {
    return {};
  }
  const std::string link = git_file_line(tree / ".git");  // in a worktree or a submodule
  const fs::path own = tree / (link.starts_with(kLink) ? link.substr(kLink.size()) : ".git");
  const fs::path common = own / git_file_line(own / "commondir");
  std::string target = git_file_line(own / "HEAD");
  for (int depth = 0; depth < 5 && target.starts_with(kSymbolic); ++depth) {
    const std::string name = target.substr(kSymbolic.size());
    target = git_file_line(common / name);
    if (target.empty()) {
      target = find_packed_ref(common / "packed-refs", name);
    }
  }
  return {.commit = commit_or_empty(target)};
}

Task<GitState> inspect_git(Loop& loop, fs::path root, std::chrono::milliseconds limit,
                           CancelPtr cancel) {
  if (const fs::path tree = git_work_tree(root); !tree.empty()) {
    try {
      GitInspection inspection(loop, limit, std::move(cancel));
      co_return co_await inspection.inspect(tree);
    } catch (const Error& error) {
      log_debug(error.message);
    } catch (const Cancelled&) {
      log_debug("git status was interrupted");
    }
  }
  co_return read_git_head(root);
}

GitState inspect_git(const fs::path& root) {
  SystemClock clock;
  Loop loop(clock);
  GitState git;
  loop.spawn(await_git_state(loop, root, git));
  loop.run();
  return git;
}

}  // namespace runbook
