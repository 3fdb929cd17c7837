#include "engine/base/fs/own_reads.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>

namespace runbook {
namespace {

constexpr std::string_view kAnnouncementStart = ".runbook-read-";

struct Announcer {
  std::atomic<int> directory = -1;  ///< stays open until the process ends
  std::atomic<bool> is_observer = false;
  std::atomic<unsigned> count = 0;
};

Announcer& announcer() {
  static Announcer instance;
  return instance;
}

FileDescriptor open_state_directory(const std::filesystem::path& path) {
  return FileDescriptor(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

bool are_announcements_requested(int directory) {
  struct flock lock {};
  lock.l_type = F_WRLCK;
  return ::fcntl(directory, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

}  // namespace

void announce_reads_in(const std::filesystem::path& state_directory) {
  if (announcer().directory < 0 && std::getenv("RUNBOOK_RUN_ID") == nullptr) {
    announcer().directory = open_state_directory(state_directory).release();
  }
}

FileDescriptor request_announcements(const std::filesystem::path& state_directory) {
  announcer().is_observer = true;
  FileDescriptor directory = open_state_directory(state_directory);
  struct flock lock {};
  lock.l_type = F_RDLCK;
  ::fcntl(directory.get(), F_OFD_SETLK, &lock);
  return directory;
}

FileDescriptor announce_read(const std::filesystem::path& path) {
  const int directory = announcer().directory;
  struct stat status {};
  if (directory < 0 || announcer().is_observer || !are_announcements_requested(directory) ||
      ::stat(path.c_str(), &status) != 0) {
    return {};
  }
  const std::string name =
      fmt::format("{}{}.{}", announcement_prefix(status), ::getpid(), ++announcer().count);
  FileDescriptor file(
      ::openat(directory, name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (file.valid()) {
    ::unlinkat(directory, name.c_str(), 0);
  }
  return file;
}

bool is_announcement(std::string_view name) {
  return name.starts_with(kAnnouncementStart);
}

std::string announcement_prefix(const struct stat& status) {
  return fmt::format("{}{}-{}-", kAnnouncementStart, status.st_dev, status.st_ino);
}

}  // namespace runbook
