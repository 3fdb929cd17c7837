#include "modules/output_file.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/file_owner.h"
#include "engine/base/id.h"

namespace runbook::tool {

OutputFile::OutputFile(std::filesystem::path path) : path_(std::move(path)) {
  struct stat status {};
  if (::stat(path_.c_str(), &status) != 0) {
    require(errno == ENOENT);
    create_temporary();
  } else if (S_ISREG(status.st_mode)) {
    // A rename would ignore that the file is write-protected.
    require(::faccessat(AT_FDCWD, path_.c_str(), W_OK, AT_EACCESS) == 0);
    create_temporary();
  } else if (S_ISFIFO(status.st_mode)) {  // a slow reader would block the event loop
    fail("it is a pipe", "write a regular file, or use a pipeline in process.sh");
  } else {
    file_ = FileDescriptor(::open(path_.c_str(), O_WRONLY | O_NOCTTY | O_CLOEXEC));
    require(file_.valid());
  }
}

OutputFile::~OutputFile() {
  if (has_name_) {
    ::unlink(temporary_.c_str());
  }
}

// An unnamed file leaves nothing behind after a crash, but not every file system supports it.
void OutputFile::create_temporary() {
  target_ = link_target(path_);
  const std::filesystem::path directory = target_.parent_path();
  temporary_ = directory / fmt::format(".runbook-{}.tmp", new_uuid());
  file_ = FileDescriptor(::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
  if (!file_.valid()) {
    file_ =
        FileDescriptor(::open(temporary_.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0600));
    require(file_.valid());
    has_name_ = true;
  }
}

void OutputFile::write(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::write(file_.get(), bytes.data(), bytes.size());
    require(count >= 0 || errno == EINTR);
    if (count > 0) {
      bytes.remove_prefix(static_cast<std::size_t>(count));
      size_ += count;
    }
  }
  // Starting the writeback early shortens the final fsync, which also reports its errors.
  constexpr std::int64_t kWritebackBytes = std::int64_t{8} << 20;
  if (size_ - flushed_ >= kWritebackBytes) {
    ::sync_file_range(file_.get(), flushed_, size_ - flushed_, SYNC_FILE_RANGE_WRITE);
    flushed_ = size_;
  }
}

void OutputFile::commit() {
  if (target_.empty()) {
    require(::fsync(file_.get()) == 0 || errno == EINVAL);  // most devices cannot sync
    return;
  }
  struct stat earlier {};
  if (::stat(target_.c_str(), &earlier) == 0) {
    inherit_owner(file_.get(), target_);
    require(::fchmod(file_.get(), earlier.st_mode & ACCESSPERMS) == 0);
  }
  require(::fsync(file_.get()) == 0);
  if (!has_name_) {
    const std::string source = fmt::format("/proc/self/fd/{}", file_.get());
    require(::linkat(AT_FDCWD, source.c_str(), AT_FDCWD, temporary_.c_str(), AT_SYMLINK_FOLLOW) ==
            0);
    has_name_ = true;
  }
  require(::close(file_.release()) == 0 && ::rename(temporary_.c_str(), target_.c_str()) == 0);
  has_name_ = false;
  try {
    sync_directory_entries(target_.parent_path());
  } catch (const Error& error) {
    fail(error.message);
  }
}

void OutputFile::fail(std::string_view reason, std::string hint) const {
  refuse(Code::stream_failed, fmt::format("cannot write stdout to {}: {}", path_.string(), reason),
         std::move(hint), {{"path", path_.string()}});
}

void OutputFile::require(bool has_succeeded) const {
  if (!has_succeeded) {
    fail(std::generic_category().message(errno));
  }
}

}  // namespace runbook::tool
