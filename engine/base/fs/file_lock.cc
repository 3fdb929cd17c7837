#include "engine/base/fs/file_lock.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <map>
#include <mutex>
#include <optional>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/own_reads.h"

namespace runbook {

namespace {

namespace fs = std::filesystem;

/// A file by what the kernel locks, not by one of its names.
using FileId = std::pair<dev_t, ino_t>;

/// POSIX locks never conflict within one process, and closing any descriptor of a locked file drops
/// the lock: so the process itself must know what it holds, before it opens anything.
struct HeldLocks {
  std::mutex mutex;
  std::map<FileId, std::string> holders;
  pid_t pid = 0;

  /// A forked child has the memory of its parent, but none of its locks. REQUIRES: mutex held.
  std::map<FileId, std::string>& of_this_process() {
    if (const pid_t self = ::getpid(); pid != self) {
      holders.clear();
      pid = self;
    }
    return holders;
  }
};

HeldLocks& held_locks() {
  static HeldLocks locks;
  return locks;
}

[[noreturn]] void fail(const fs::path& path, int number) {
  refuse(Code::file_unwritable,
         fmt::format("locking {}: {}", path.string(), std::generic_category().message(number)), {},
         {{"path", path.string()}, {"errno", number}});
}

std::optional<FileId> id_of(int fd) {
  struct stat status {};
  return ::fstat(fd, &status) == 0 ? std::optional(FileId(status.st_dev, status.st_ino))
                                   : std::nullopt;
}

bool is_absent(int number) {
  return number == ENOENT || number == ENOTDIR;
}

/// nullopt if there is no file. One that cannot be looked at may be there, and locked: that fails.
/// But one in a folder of another user counts as absent: after one `sudo runbook run` no list of
/// runs would be shown any more.
std::optional<FileId> id_of(const fs::path& path) {
  struct stat status {};
  if (::stat(path.c_str(), &status) == 0) {
    return FileId(status.st_dev, status.st_ino);
  }
  if (!is_absent(errno) && errno != EACCES) {
    fail(path, errno);
  }
  return std::nullopt;
}

struct flock whole_file() {
  struct flock lock {};
  lock.l_type = F_WRLCK;
  lock.l_whence = SEEK_SET;
  return lock;
}

/// Locks the bytes from `start` on. Returns false if another process holds the lock.
bool lock(int fd, const fs::path& path, off_t start) {
  struct flock request = whole_file();
  request.l_start = start;
  while (::fcntl(fd, F_SETLK, &request) != 0) {
    if (errno == EACCES || errno == EAGAIN) {
      return false;
    }
    if (errno != EINTR) {
      fail(path, errno);
    }
  }
  return true;
}

/// Returns 0 if no process has locked any of the first `length` bytes; by default, of all bytes.
int locking_pid(int fd, const fs::path& path, off_t length = 0) {
  struct flock request = whole_file();
  request.l_len = length;
  if (::fcntl(fd, F_GETLK, &request) != 0) {
    fail(path, errno);
  }
  if (request.l_type == F_UNLCK) {
    return 0;
  }
  return request.l_pid > 0 ? request.l_pid : -1;  // the kernel has no number for it here
}

/// A new holder locks the first byte only after it has replaced the text of the previous one.
std::string read_holder(int fd, const fs::path& path) {
  const int pid = locking_pid(fd, path);
  if (pid != 0 && locking_pid(fd, path, 1) == 0) {
    return process_text(pid);
  }
  std::string text(4096, '\0');
  const ssize_t got = ::pread(fd, text.data(), text.size(), 0);
  text.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
  return text.empty() ? process_text(pid) : text;
}

void write_holder(int fd, std::string_view holder, const fs::path& path) {
  if (::ftruncate(fd, 0) != 0 ||
      ::pwrite(fd, holder.data(), holder.size(), 0) != static_cast<ssize_t>(holder.size()) ||
      !lock(fd, path, 0)) {
    fail(path, errno);
  }
}

}  // namespace

FileLock FileLock::try_acquire(const fs::path& path, std::string_view holder) {
  HeldLocks& held = held_locks();
  const std::lock_guard guard(held.mutex);
  auto& holders = held.of_this_process();
  FileLock result;
  while (true) {
    const auto before = id_of(path);
    if (const auto ours = before ? holders.find(*before) : holders.end(); ours != holders.end()) {
      result.holder_ = ours->second;
      return result;
    }
    FileDescriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    if (!file.valid()) {
      fail(path, errno);
    }
    if (!lock(file.get(), path, 1)) {
      result.holder_ = read_holder(file.get(), path);
      return result;
    }
    const auto id = id_of(file.get());
    if (!id || id != id_of(path)) {
      continue;  // the file was replaced between open and lock: what is locked has no name any more
    }
    write_holder(file.get(), holder, path);
    holders.emplace(*id, holder);
    result.fd_ = std::move(file);
    result.holder_ = holder;
    return result;
  }
}

FileLock& FileLock::operator=(FileLock&& other) noexcept {
  if (this != &other) {
    release();
    fd_ = std::move(other.fd_);
    holder_ = std::move(other.holder_);
  }
  return *this;
}

void FileLock::release() noexcept {
  if (!held()) {
    return;
  }
  HeldLocks& locks = held_locks();
  const std::lock_guard guard(locks.mutex);
  if (const auto id = id_of(fd_.get())) {
    locks.of_this_process().erase(*id);
  }
  fd_.reset();
}

FileLock::Holder FileLock::find_holder(const fs::path& path) {
  HeldLocks& held = held_locks();
  const std::lock_guard guard(held.mutex);
  auto& holders = held.of_this_process();
  const auto id = id_of(path);
  if (!id) {
    return {};
  }
  if (const auto ours = holders.find(*id); ours != holders.end()) {
    return {::getpid(), ours->second};
  }
  const FileDescriptor announcement = announce_read(path);
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));  // asking is no writing
  if (!file.valid()) {
    if (is_absent(errno)) {
      return {};  // removed since
    }
    fail(path, errno);
  }
  const int pid = locking_pid(file.get(), path);
  return pid == 0 ? Holder() : Holder{pid, read_holder(file.get(), path)};
}

std::string process_text(int pid) {
  if (pid == kRemoteProcess) {
    return "a process on another host";
  }
  return pid < 0 ? "a process in another container" : fmt::format("pid {}", pid);
}

}  // namespace runbook
