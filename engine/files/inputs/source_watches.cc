#include "engine/files/inputs/source_watches.h"

#include <sys/inotify.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdint>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/path.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/inputs/exempt_files.h"
#include "engine/files/inputs/source_directories.h"

namespace runbook {
namespace {

/// IN_ACCESS would overflow the queue. Closing a directory ends a listing.
constexpr std::uint32_t kSourceEvents = IN_CLOSE | IN_CREATE | IN_MOVE;
/// A renamed directory is below this name until its new one is known, or if it has left.
constexpr const char* kMovedDirectories = "/moved";

std::string name_while_moved(const Inotify::Event& event) {
  return join_path(kMovedDirectories, std::to_string(event.cookie));
}

}  // namespace

SourceWatches::SourceWatches(Inotify& inotify, std::filesystem::path root,
                             std::string run_directory, std::filesystem::path state_directory)
    : inotify_(inotify),
      root_(std::move(root)),
      state_directory_(std::move(state_directory)),
      run_directory_(std::move(run_directory)) {}

void SourceWatches::update() {
  if (inotify_.descriptor() < 0) {
    problem_ = "inotify is not available (see fs.inotify.max_user_instances)";
    is_current_ = true;
  }
  if (!std::exchange(is_current_, true)) {
    inotify_.remove("");
    created_.clear();
    problem_.clear();
    add_under(name_from_root(root_, source_top(root_), ""));
    if (!run_directory_.starts_with("..")) {
      inotify_.add(root_, run_directory_, kSourceEvents);
    }
    if (!state_directory_.empty()) {
      inotify_.add(state_directory_, kStateDirectory, kSourceEvents);
    }
  }
  if (std::exchange(has_moved_directories_, false)) {
    inotify_.remove(kMovedDirectories);
  }
  std::set<std::string_view> searched{kMovedDirectories};
  for (const std::string& name : created_) {
    if (problem_.empty() && !is_under_any(name, searched)) {
      add_under(name);
      searched.insert(name);
    }
  }
  created_.clear();
}

void SourceWatches::add_under(const std::string& start) {
  const SourceDirectories found =
      find_source_directories(root_, start, state_directory_.lexically_relative(root_));
  for (const std::string& directory : found.repositories) {
    const std::filesystem::path own = GitRefs(root_ / directory).own_directory();
    std::error_code absent;
    const bool has_head = std::filesystem::equivalent(own, GitRefs(root_).own_directory(), absent);
    if (!own.empty()) {
      check(inotify_.add(own, has_head ? kOwnGitDirectory : kGitDirectory, IN_OPEN));
    }
  }
  for (const std::string& directory : found.names) {
    if (!check(inotify_.add(root_, directory, kSourceEvents))) {
      return;
    }
  }
  for (const std::string& link : found.links) {
    if (!check(inotify_.add_link(root_, link, IN_CLOSE))) {
      return;
    }
  }
}

// No command can read a directory that has vanished, or that this user may not read.
bool SourceWatches::check(int failure) {
  if (failure == ENOSPC || failure == ENOMEM) {
    problem_ = "inotify has too few watches (see fs.inotify.max_user_watches)";
  } else if (inotify_.size() > kMostSourceDirectories) {
    problem_ = "the checkout has more than 10,000 directories";
  }
  return problem_.empty();
}

bool SourceWatches::rename(const std::string& from, const std::string& to) {
  std::vector<std::string> renamed;
  for (auto next = created_.lower_bound(from); next != created_.end() && next->starts_with(from);) {
    if (is_under(*next, from)) {
      renamed.push_back(to + next->substr(from.size()));
      next = created_.erase(next);
    } else {
      ++next;
    }
  }
  created_.insert(renamed.begin(), renamed.end());
  return inotify_.rename(from, to);
}

void SourceWatches::handle_new_entry(const Inotify::Event& event) {
  const std::string name = join_path(event.directory, event.entry);
  if ((event.mask & IN_ISDIR) == 0) {
    if (event.entry == ".git" || S_ISLNK(link_status(root_, name).st_mode)) {
      created_.insert(name);
    }
  } else if ((event.mask & IN_MOVED_TO) == 0 || is_tool_directory(root_ / name) ||
             !rename(name_while_moved(event), name)) {
    created_.insert(name);
  }
}

bool SourceWatches::handle(const Inotify::Event& event) {
  if (event.directory == kStateDirectory || is_under(event.directory, kMovedDirectories)) {
    return true;
  }
  if ((event.mask & (IN_CLOSE | IN_OPEN)) != 0) {
    return false;
  }
  if (event.directory == kGitDirectory || event.directory == kOwnGitDirectory ||
      (!run_directory_.empty() && event.directory == run_directory_)) {
    return true;
  }
  if ((event.mask & IN_IGNORED) != 0) {  // the target of a link may have been replaced
    created_.emplace(event.directory);
  } else if ((event.mask & (IN_CREATE | IN_MOVED_TO)) != 0) {
    handle_new_entry(event);
  } else if ((event.mask & IN_MOVED_FROM) != 0 && (event.mask & IN_ISDIR) != 0) {
    rename(join_path(event.directory, event.entry), name_while_moved(event));
    has_moved_directories_ = true;
  }
  return true;
}

}  // namespace runbook
