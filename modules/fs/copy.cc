#include "modules/fs/copy.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <vector>

#include "engine/base/file.h"
#include "engine/base/file_owner.h"
#include "engine/base/id.h"
#include "modules/fs/change.h"
#include "modules/fs/look.h"

namespace runbook::files {

namespace fs = std::filesystem;

namespace {

/// Beside its place, to be renamed: removed again unless that happened.
class Beside {
 public:
  explicit Beside(const fs::path& place)
      : path_(place.parent_path() /
              fmt::format(".{}.{}.tmp", place.filename().string(), new_uuid())) {}
  Beside(const Beside&) = delete;
  Beside& operator=(const Beside&) = delete;
  ~Beside() {
    if (!moved_) {
      ::unlink(path_.c_str());
    }
  }
  const fs::path& path() const { return path_; }
  void move_to(const fs::path& place) {
    if (::rename(path_.c_str(), place.c_str()) != 0) {
      fail(Code::file_unwritable, place, "writing", errno);
    }
    moved_ = true;
  }

 private:
  fs::path path_;
  bool moved_ = false;
};

void sync(const fs::path& path) {
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid() || (::fsync(file.get()) != 0 && errno != EINVAL)) {
    fail(Code::file_unwritable, path, "syncing", errno);
  }
}

/// Returns false, with errno set, if reading or writing fails.
bool copy_content(int from, int to) {
  std::vector<char> block(std::size_t{128} << 10);
  for (;;) {
    const ssize_t count = ::read(from, block.data(), block.size());
    if (count <= 0) {
      return count == 0;
    }
    for (ssize_t written = 0; written < count;) {
      const ssize_t more =
          ::write(to, block.data() + written, static_cast<std::size_t>(count - written));
      if (more < 0) {
        return false;
      }
      written += more;
    }
  }
}

mode_t mode_of_copy(mode_t source, const fs::path& to) {
  struct stat old {};
  if (::stat(to.c_str(), &old) != 0 || !S_ISREG(old.st_mode)) {
    return source & 07777U;
  }
  return mode_of_replacement(source, old.st_mode);
}

// The copy is private until it is complete.
void place_file(const fs::path& from, const fs::path& to) {
  const auto fail_copy = [&] {
    const int reason = errno;
    fail(Code::file_unwritable, to, fmt::format("copying {} to", from.string()), reason);
  };
  const FileDescriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status {};
  if (!source.valid() || ::fstat(source.get(), &status) != 0) {
    fail_copy();
  }
  Beside beside(to);
  const FileDescriptor copy(
      ::open(beside.path().c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!copy.valid() || !copy_content(source.get(), copy.get())) {
    fail_copy();
  }
  inherit_owner(copy.get(), to);
  if (::fchmod(copy.get(), mode_of_copy(status.st_mode, to)) != 0 ||
      (::fsync(copy.get()) != 0 && errno != EINVAL)) {
    fail_copy();
  }
  beside.move_to(to);
  sync(to.parent_path());
}

void place_link(const fs::path& from, const fs::path& to) {
  Beside beside(to);
  std::error_code failed;
  fs::copy_symlink(from, beside.path(), failed);
  if (failed) {
    fail(Code::file_unwritable, to, fmt::format("copying {} to", from.string()), failed.value());
  }
  beside.move_to(to);
}

void set_mode(const fs::path& path, fs::perms mode) {
  std::error_code failed;
  fs::permissions(path, mode, failed);
  if (failed) {
    fail(Code::file_unwritable, path, "writing", failed.value());
  }
}

// An existing directory keeps its mode. A new one takes the source's before it is filled, because
// an attempt after an interruption will find it existing.
void place_folder(const fs::path& from, const fs::path& to) {
  std::error_code failed;
  const fs::perms mode = fs::status(from, failed).permissions();
  const bool is_new = !fs::exists(to, failed);
  make_directory(to);
  if (is_new) {
    set_mode(to, mode | fs::perms::owner_all);
  }
  for (fs::directory_iterator next(from, failed), end; !failed && next != end;
       next.increment(failed)) {
    copy_tree(next->path(), to / next->path().filename(), false);
  }
  if (failed) {
    fail(Code::file_unreadable, from, "listing", failed.value());
  }
  if (is_new) {
    set_mode(to, mode);
  }
}

}  // namespace

mode_t mode_of_replacement(mode_t source, mode_t old) {
  const mode_t read_write = old & source & 0666U;
  const mode_t may_execute = (old & 0444U) >> 2U | (old & 0111U);
  return read_write | (source & may_execute) | (old & source & 07000U);
}

void refuse_copy_into_itself(const fs::path& from, const fs::path& to) {
  const fs::path inside = to.lexically_normal().lexically_relative(from.lexically_normal());
  if (!inside.empty() && *inside.begin() != "..") {
    refuse(Code::option_invalid, fmt::format("fs.copy: {} is inside {}, or is the same path",
                                             to.string(), from.string()));
  }
}

// What cannot be copied is refused before any folder is made.
void copy_tree(const fs::path& from, const fs::path& to, bool parents) {
  std::error_code failed;
  const fs::file_type type = fs::symlink_status(from, failed).type();
  const bool is_folder = type == fs::file_type::directory;
  if (!is_folder && type != fs::file_type::regular && type != fs::file_type::symlink) {
    const int why = failed ? failed.value() : EINVAL;
    fail(Code::file_unreadable, from, "copying", type == fs::file_type::not_found ? ENOENT : why);
  }
  if (is_folder) {
    refuse_copy_into_itself(from, to);
  }
  if (parents) {
    make_directory(to.parent_path());
  }
  if (is_folder) {
    place_folder(from, to);
  } else if (type == fs::file_type::symlink) {
    place_link(from, to);
  } else {
    place_file(from, to);
  }
}

}  // namespace runbook::files
