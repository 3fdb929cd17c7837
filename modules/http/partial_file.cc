#include "modules/http/partial_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "engine/base/fs/file_replacement.h"
#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"
#include "modules/fs/checksum.h"
#include "modules/fs/creation_mode.h"

namespace runbook::http {

namespace {

constexpr mode_t kPrivateMode = 0600;
constexpr std::uint64_t kWritebackInterval = std::uint64_t{16} << 20;

[[noreturn]] void fail_writing(const std::filesystem::path& path, int number) {
  std::string hint;
  if (number == ENOENT) {
    hint = "create the directory, or set parents = true";
  } else if (number == ENOSPC || number == EDQUOT) {
    hint = "free disk space, then runbook resume";
  }
  refuse(Code::file_unwritable,
         fmt::format("writing {}: {}", path.string(), std::generic_category().message(number)),
         hint, {{"path", path.string()}, {"errno", number}});
}

/// Returns 0 or an errno.
int write_at(int fd, std::string_view bytes, std::uint64_t offset) {
  while (!bytes.empty()) {
    const ssize_t count = ::pwrite(fd, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (count >= 0) {
      bytes.remove_prefix(static_cast<std::size_t>(count));
      offset += static_cast<std::uint64_t>(count);
    } else if (errno != EINTR) {
      return errno;
    }
  }
  return 0;
}

std::filesystem::path hidden_sibling(const std::filesystem::path& path, std::string_view suffix) {
  constexpr std::size_t kLongestName = 200;
  std::string name = path.filename();
  if (name.size() > kLongestName) {
    name = to_hex(runbook::sha256(name));
  }
  return path.parent_path() / fmt::format(".{}.runbook-{}", name, suffix);
}

}  // namespace

std::filesystem::path download_destination(const std::filesystem::path& path) {
  std::error_code failed;
  const std::filesystem::file_status status = std::filesystem::status(path, failed);
  if (!path.has_filename() ||
      (std::filesystem::exists(status) && !std::filesystem::is_regular_file(status))) {
    refuse(Code::file_unwritable, fmt::format("{} is not a regular file", path.string()),
           "set the path option to the full name of the file, not to its directory");
  }
  return link_target(path);
}

PartialFile::PartialFile(std::filesystem::path destination)
    : destination_(std::move(destination)),
      path_(hidden_sibling(destination_, "part")),
      record_path_(hidden_sibling(destination_, "source")) {}

PartialFile::~PartialFile() {
  if (file_.valid() && (size_ == 0 || !version_.is_resumable)) {
    ::unlink(record_path_.c_str());
    ::unlink(path_.c_str());
  }
}

bool PartialFile::try_lock() {
  constexpr int kFlags = O_RDWR | O_NOFOLLOW | O_CLOEXEC;
  FileDescriptor file(::open(path_.c_str(), kFlags | O_CREAT | O_EXCL, kPrivateMode));
  const bool is_new = file.valid();
  if (!is_new) {
    if (errno != EEXIST) {
      fail_writing(destination_, errno);
    }
    const int existing = ::open(path_.c_str(), kFlags);
    if (existing < 0 && errno == ENOENT) {
      return false;
    }
    if (existing < 0) {
      fail_writing(path_, errno);
    }
    file = FileDescriptor(existing);
  }
  if (::flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) {
      fail_writing(path_, errno);
    }
    return false;
  }
  struct stat opened {};
  struct stat named {};
  if (::fstat(file.get(), &opened) != 0) {
    fail_writing(path_, errno);
  }
  if (::lstat(path_.c_str(), &named) != 0 || named.st_ino != opened.st_ino) {
    return false;  // the previous holder renamed or removed it
  }
  if (!S_ISREG(opened.st_mode) || opened.st_nlink != 1) {
    fail_writing(path_, EEXIST);
  }
  // A leftover that others can access, or that a kill left with its final permissions, is replaced.
  // A new file is accepted as it is, because some file systems map owners and modes.
  if (!is_new && (opened.st_uid != ::geteuid() || (opened.st_mode & 0777U) != kPrivateMode)) {
    if (::unlink(path_.c_str()) != 0) {
      fail_writing(path_, errno);
    }
    return false;
  }
  size_ = static_cast<std::uint64_t>(opened.st_size);
  version_.is_resumable = true;  // until load() has checked
  file_ = std::move(file);
  return true;
}

void PartialFile::read_version(const std::string& request) {
  std::error_code failed;
  Json record;
  if (size_ > 0 && std::filesystem::is_regular_file(record_path_, failed)) {
    record = Json::parse(read_file(record_path_), nullptr, /*allow_exceptions=*/false);
  }
  if (!record.is_object() || string_field(record, "request") != request ||
      !record["size"].is_number_unsigned()) {
    restart({});
    return;
  }
  version_.request = request;
  version_.location = string_field(record, "location");
  version_.validator = string_field(record, "validator");
  version_.size = record["size"].get<std::uint64_t>();
}

Task<void> PartialFile::load(Call& call, std::string request) {
  co_await call.host().loop.blocking([this, &request] { read_version(request); });
  if (size_ > 0) {
    size_ = co_await files::hash_open_file(call, file_.get(), path_, hash_);
  }
}

// The old data is removed before the new record is written, so a kill never pairs the two.
void PartialFile::restart(RemoteVersion version) {
  size_ = 0;
  hash_.reset();
  version_ = std::move(version);
  if (::ftruncate(file_.get(), 0) != 0) {
    fail_writing(destination_, errno);
  }
  if (::unlink(record_path_.c_str()) != 0 && errno != ENOENT) {
    fail_writing(record_path_, errno);
  }
  if (!version_.is_resumable) {
    return;
  }
  const Json record = {{"request", version_.request},
                       {"location", version_.location},
                       {"validator", version_.validator},
                       {"size", version_.size}};
  const FileDescriptor file(
      ::open(record_path_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kPrivateMode));
  if (const int number = file.valid() ? write_at(file.get(), record.dump(), 0) : errno;
      number != 0) {
    fail_writing(destination_, number);
  }
}

void PartialFile::require_space(std::uint64_t bytes) const {
  struct statvfs status {};
  if (::fstatvfs(file_.get(), &status) != 0 || status.f_blocks == 0) {
    return;  // unknown; append() still notices a full disk
  }
  const std::uint64_t blocks = ::geteuid() == 0 ? status.f_bfree : status.f_bavail;
  const std::uint64_t available = blocks * status.f_frsize;
  if (bytes > available) {
    refuse(Code::file_unwritable,
           fmt::format("not enough disk space for {}: {} MB needed, {} MB available",
                       destination_.string(), bytes / 1'000'000 + 1, available / 1'000'000),
           "free disk space, then runbook resume",
           {{"path", destination_.string()}, {"errno", ENOSPC}});
  }
}

void PartialFile::append(std::string_view bytes) {
  if (const int number = write_at(file_.get(), bytes, size_); number != 0) {
    restart({});
    fail_writing(destination_, number);
  }
  hash_.add(bytes);
  const std::uint64_t before = std::exchange(size_, size_ + bytes.size());
  if (before / kWritebackInterval != size_ / kWritebackInterval) {
    // Shortens the final fsync, which cannot be cancelled and which reports any error.
    ::sync_file_range(file_.get(), 0, 0, SYNC_FILE_RANGE_WRITE);
  }
}

void PartialFile::commit(std::optional<int> mode) {
  version_.is_resumable = false;  // after a failed fsync the data cannot be trusted
  if (::fdatasync(file_.get()) != 0) {
    fail_writing(destination_, errno);
  }
  // The record is removed first, because the rename lets the next download begin.
  if (::unlink(record_path_.c_str()) != 0 && errno != ENOENT) {
    fail_writing(record_path_, errno);
  }
  replace_file(file_.get(), path_, destination_,
               {.forced = mode, .of_new_file = files::creation_mode(destination_, 0666)});
  file_.reset();
}

}  // namespace runbook::http
