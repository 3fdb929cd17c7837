#include "engine/files/inotify.h"

#include <sys/inotify.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <utility>

#include "engine/base/path.h"

namespace runbook {
namespace {

/// Runs in the child of a fork. It drops all other descriptors, which include the run's lock and
/// the user's pipes, says so, and ends when its parent closes the socket.
[[noreturn]] void hold_until_closed(int held, int socket) {
  char byte = 0;
  if (held > STDOUT_FILENO && socket > STDOUT_FILENO && ::dup2(held, STDIN_FILENO) >= 0 &&
      ::dup2(socket, STDOUT_FILENO) >= 0 && ::syscall(SYS_close_range, 2U, ~0U, 0U) == 0 &&
      ::write(STDOUT_FILENO, &byte, 1) == 1) {
    [[maybe_unused]] const ssize_t end = ::read(STDOUT_FILENO, &byte, 1);
  }
  ::_exit(0);
}

}  // namespace

Inotify::Inotify() : descriptor_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {}

// After any failure, this process does the slow close itself.
Inotify::~Inotify() {
  std::array<int, 2> ends{};
  if (!descriptor_.valid() ||
      ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return;
  }
  const FileDescriptor own_end(ends[0]);
  FileDescriptor child_end(ends[1]);
  if (::fork() == 0) {
    hold_until_closed(descriptor_.get(), child_end.get());
  }
  child_end.reset();
  for (char byte = 0; ::read(own_end.get(), &byte, 1) < 0 && errno == EINTR;) {
  }
  descriptor_.reset();
}

int Inotify::add(const std::filesystem::path& root, const std::string& directory,
                 std::uint32_t events) {
  const std::string path = root.native() + "/" + directory;
  const int watch = ::inotify_add_watch(descriptor_.get(), path.c_str(), events | IN_ONLYDIR);
  if (watch < 0) {
    return errno;
  }
  return directories_.try_emplace(watch, directory).first->second == directory ? 0 : EEXIST;
}

int Inotify::add_link(const std::filesystem::path& root, const std::string& link,
                      std::uint32_t events) {
  const int watch =
      ::inotify_add_watch(descriptor_.get(), (root / link).c_str(), events | IN_MASK_ADD);
  if (watch < 0) {
    return errno;
  }
  directories_[watch] = link;
  return 0;
}

bool Inotify::rename(std::string_view from, const std::string& to) {
  bool has_renamed = false;
  for (auto& [watch, name] : directories_) {
    if (is_under(name, from)) {
      name.replace(0, from.size(), to);
      has_renamed = true;
    }
  }
  return has_renamed;
}

void Inotify::remove(std::string_view directory) {
  std::erase_if(directories_, [&](const auto& watched) {
    const bool is_removed = is_under(watched.second, directory);
    if (is_removed) {
      ::inotify_rm_watch(descriptor_.get(), watched.first);
    }
    return is_removed;
  });
}

bool Inotify::read(const std::function<void(const Event&)>& receive) {
  bool is_complete = true;
  std::array<char, 4096> buffer{};
  for (ssize_t size = 0; (size = ::read(descriptor_.get(), buffer.data(), buffer.size())) > 0;) {
    inotify_event event{};
    for (std::size_t at = 0; at < static_cast<std::size_t>(size); at += sizeof event + event.len) {
      std::memcpy(&event, &buffer[at], sizeof event);
      is_complete = is_complete && (event.mask & IN_Q_OVERFLOW) == 0;
      if (const auto watched = directories_.find(event.wd); watched != directories_.end()) {
        receive({event.mask, watched->second, event.len == 0 ? "" : &buffer[at + sizeof event],
                 event.cookie});
      }
      if ((event.mask & IN_IGNORED) != 0) {
        directories_.erase(event.wd);
      }
    }
  }
  return is_complete;
}

}  // namespace runbook
