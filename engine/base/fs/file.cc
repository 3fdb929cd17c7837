#include "engine/base/fs/file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <optional>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/file_replacement.h"
#include "engine/base/fs/glob.h"
#include "engine/base/fs/own_reads.h"
#include "engine/base/id.h"

namespace runbook {

namespace {

namespace fs = std::filesystem;

[[noreturn]] void fail(Code code, const fs::path& path, std::string_view doing, int number) {
  refuse(code,
         fmt::format("{} {}: {}", doing, path.string(), std::generic_category().message(number)),
         {}, {{"path", path.string()}, {"errno", number}});
}

Code reading_code(int number) {
  return number == ENOENT || number == ENOTDIR ? Code::file_not_found : Code::file_unreadable;
}

FileDescriptor open_for_reading(const fs::path& path) {
  FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) {
    fail(reading_code(errno), path, "reading", errno);
  }
  return file;
}

void write_all(int fd, std::string_view content, const fs::path& path) {
  while (!content.empty()) {
    const ssize_t written = ::write(fd, content.data(), content.size());
    if (written < 0 && errno != EINTR) {
      fail(Code::file_unwritable, path, "writing", errno);
    }
    if (written > 0) {
      content.remove_prefix(static_cast<std::size_t>(written));
    }
  }
}

/// Removes the temporary file.
class Temporary {
 public:
  explicit Temporary(fs::path path) : path_(std::move(path)) {}
  Temporary(const Temporary&) = delete;
  Temporary& operator=(const Temporary&) = delete;
  ~Temporary() { ::unlink(path_.c_str()); }
  const fs::path& path() const { return path_; }

 private:
  fs::path path_;
};

fs::path folder_of(const fs::path& path) {
  return path.has_parent_path() ? path.parent_path() : fs::path(".");
}

fs::path temporary_name(const fs::path& path) {
  return folder_of(path) / fmt::format(".{}.{}.tmp", path.filename().string(), new_uuid());
}

/// Opens what nobody had; `path` is named if that fails.
FileDescriptor create(const fs::path& temporary, const fs::path& path) {
  FileDescriptor file(::open(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.valid()) {
    fail(Code::file_unwritable, path, "writing", errno);
  }
  return file;
}

void write_synced(int fd, std::string_view content, int mode, const fs::path& path) {
  write_all(fd, content, path);
  if (::fchmod(fd, static_cast<mode_t>(mode)) != 0 || ::fsync(fd) != 0) {
    fail(Code::file_unwritable, path, "writing", errno);
  }
}

/// Returns no names if it is not a directory. An unreadable one would make a glob's result wrong.
std::vector<std::string> names_on_disk(const fs::path& directory) {
  std::error_code failed;
  std::vector<std::string> names;
  const FileDescriptor announcement = announce_read(directory);
  for (fs::directory_iterator next(directory, failed), end; !failed && next != end;
       next.increment(failed)) {
    names.push_back(next->path().filename());
  }
  if (failed && failed.value() != ENOENT && failed.value() != ENOTDIR) {
    fail(Code::file_unreadable, directory, "listing", failed.value());
  }
  return names;
}

GlobTree::Type type_on_disk(const fs::path& path, bool follows_link) {
  std::error_code absent;
  const fs::file_status status =
      follows_link ? fs::status(path, absent) : fs::symlink_status(path, absent);
  if (fs::is_directory(status)) {
    return GlobTree::Type::directory;
  }
  return fs::exists(status) ? GlobTree::Type::other : GlobTree::Type::absent;
}

}  // namespace

FileDescriptor& FileDescriptor::operator=(FileDescriptor&& other) noexcept {
  if (this != &other) {
    reset();
    fd_ = other.release();
  }
  return *this;
}

int FileDescriptor::release() noexcept {
  return std::exchange(fd_, -1);
}

void FileDescriptor::reset() noexcept {
  if (fd_ >= 0) {
    ::close(std::exchange(fd_, -1));  // never retried: after EINTR Linux has closed it
  }
}

std::string read_file(const fs::path& path, std::size_t limit) {
  const FileDescriptor announcement = announce_read(path);
  const FileDescriptor file = open_for_reading(path);
  std::string content;
  struct stat status {};
  if (::fstat(file.get(), &status) == 0 && S_ISREG(status.st_mode)) {
    content.reserve(std::min(static_cast<std::size_t>(status.st_size), limit) + 1);
  }
  constexpr std::size_t kAtOnce = std::size_t{64} << 10;
  const auto buffer = std::make_unique_for_overwrite<char[]>(kAtOnce);
  while (true) {
    const ssize_t got = ::read(file.get(), buffer.get(), kAtOnce);
    if (got < 0 && errno == EINTR) {
      continue;
    }
    if (got < 0) {
      fail(reading_code(errno), path, "reading", errno);
    }
    if (got == 0) {
      return content;
    }
    content.append(buffer.get(), static_cast<std::size_t>(got));
    if (content.size() > limit) {
      refuse(Code::file_too_large, fmt::format("{} is larger than {} bytes", path.string(), limit),
             {}, {{"path", path.string()}, {"limit", limit}});
    }
  }
}

void sync_directory_entries(const fs::path& folder) {
  const FileDescriptor fd(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  // Some filesystems know no fsync of a folder (EINVAL); there the rename is as durable as it gets.
  if (!fd.valid() || (::fsync(fd.get()) != 0 && errno != EINVAL)) {
    fail(Code::file_unwritable, folder, "syncing", errno);
  }
}

fs::path link_target(const fs::path& path) {
  constexpr int kMostLinks = 40;  // as the kernel
  fs::path target = path;
  std::error_code failed;
  for (int links = 0; fs::is_symlink(target, failed); ++links) {
    const fs::path next = fs::read_symlink(target, failed);
    if (failed || links == kMostLinks) {
      fail(Code::file_unwritable, path, "following the link", failed ? failed.value() : ELOOP);
    }
    target = folder_of(target) / next;
  }
  return target;
}

void write_file_atomically(const fs::path& path, std::string_view content, int mode) {
  FileReplacement file(link_target(path), FileReplacement::Method::rename);
  file.write(content);
  file.commit({.forced = mode});
}

bool write_new_file(const fs::path& path, std::string_view content, int mode) {
  const fs::path folder = folder_of(path);
  // Without a name of its own, nothing is left of it by a kill; not all filesystems can.
  std::optional<Temporary> temporary;
  FileDescriptor file(::open(folder.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
  std::string source = fmt::format("/proc/self/fd/{}", file.get());
  if (!file.valid()) {
    temporary.emplace(temporary_name(path));
    source = temporary->path();
    file = create(temporary->path(), path);
  }
  write_synced(file.get(), content, mode, path);
  if (::linkat(AT_FDCWD, source.c_str(), AT_FDCWD, path.c_str(), AT_SYMLINK_FOLLOW) != 0) {
    if (errno == EEXIST) {
      return false;
    }
    fail(Code::file_unwritable, path, "writing", errno);
  }
  temporary.reset();
  sync_directory_entries(folder);
  return true;
}

void make_private_directory(const fs::path& path) {
  std::error_code absent;
  if (path.empty() || fs::is_directory(path, absent)) {
    return;
  }
  const fs::path parent = path.parent_path();
  if (parent != path) {
    make_private_directory(parent);
  }
  // Another process may make it at the same time; what is there must then be a folder.
  if (::mkdir(path.c_str(), 0700) != 0 && !(errno == EEXIST && fs::is_directory(path, absent))) {
    fail(Code::file_unwritable, path, "creating the directory", errno);
  }
}

std::vector<std::string> glob_files(const fs::path& root, std::string_view pattern) {
  return glob_in({.names = names_on_disk, .type = type_on_disk}, root, pattern);
}

bool lies_below(const fs::path& path, const fs::path& folder) {
  return std::ranges::mismatch(folder, path).in1 == folder.end();
}

}  // namespace runbook
