#include "modules/fs/copy.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "engine/base/fs/file.h"
#include "engine/base/fs/file_replacement.h"
#include "engine/base/id.h"
#include "engine/base/text/shown_text.h"
#include "modules/fs/change.h"
#include "modules/fs/look.h"

namespace runbook::files {

namespace fs = std::filesystem;

namespace {

mode_t mode_of_copy(mode_t source, const fs::path& to) {
  struct stat old {};
  if (::stat(to.c_str(), &old) != 0 || !S_ISREG(old.st_mode)) {
    return source & 07777U;
  }
  return mode_of_replacement(source, old.st_mode);
}

[[noreturn]] void fail_copy(const fs::path& from, const fs::path& to, int reason) {
  fail(Code::file_unwritable, to, fmt::format("copying {} to", from.string()), reason);
}

void place_file(const fs::path& from, const fs::path& to) {
  const FileDescriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status {};
  if (!source.valid() || ::fstat(source.get(), &status) != 0) {
    fail_copy(from, to, errno);
  }
  FileReplacement copy(to, FileReplacement::Method::rename_unnamed);
  copy.write_file(source.get());
  copy.commit({.forced = static_cast<int>(mode_of_copy(status.st_mode, to))});
}

void place_link(const fs::path& from, const fs::path& to) {
  const fs::path temporary = to.parent_path() / fmt::format(".runbook-{}.tmp", new_uuid());
  std::error_code failed;
  fs::copy_symlink(from, temporary, failed);
  if (failed) {
    fail_copy(from, to, failed.value());
  }
  fs::rename(temporary, to, failed);
  if (failed) {
    ::unlink(temporary.c_str());
    fail(Code::file_unwritable, to, "writing", failed.value());
  }
}

void set_mode(const fs::path& path, fs::perms mode) {
  std::error_code failed;
  fs::permissions(path, mode, failed);
  if (failed) {
    fail(Code::file_unwritable, path, "writing", failed.value());
  }
}

void place_entry(const fs::path& from, const fs::path& to, bool parents);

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
    place_entry(next->path(), to / next->path().filename(), false);
  }
  if (failed) {
    fail(Code::file_unreadable, from, "listing", failed.value());
  }
  if (is_new) {
    set_mode(to, mode);
  }
}

// What cannot be copied is refused before any folder is made.
void place_entry(const fs::path& from, const fs::path& to, bool parents) {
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
    place_file(from, link_target(to));
  }
}

bool are_different_links(const fs::path& from, const fs::path& to) {
  std::error_code absent;
  return fs::is_symlink(from, absent) && fs::is_symlink(to, absent) &&
         (from.filename() != to.filename() ||
          !fs::equivalent(from.parent_path(), to.parent_path(), absent));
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

void refuse_two_links(const fs::path& from, const fs::path& to) {
  refuse(Code::file_unwritable,
         fmt::format("cannot copy {} to {}: both are symbolic links, so the copy would overwrite "
                     "the target of the second",
                     from.string(), to.string()),
         fmt::format("if an earlier copy left that link, remove it: rm {}; then runbook resume. To "
                     "overwrite its target, pass the target's path as the destination",
                     shell_word(to.string())));
}

void copy_path(const fs::path& from, const fs::path& to, bool parents) {
  const fs::path source = link_target(from);
  std::error_code unresolved;
  const fs::path real_source = fs::canonical(source, unresolved);
  if (!unresolved && from != to) {  // place_entry() reports a missing source
    if (are_different_links(from, to)) {
      refuse_two_links(from, to);
    }
    refuse_copy_into_itself(real_source, fs::weakly_canonical(to, unresolved));
  }
  place_entry(source, to, parents);
}

}  // namespace runbook::files
