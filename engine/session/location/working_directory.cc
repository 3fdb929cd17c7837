#include "engine/session/location/working_directory.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>

#include <cstddef>
#include <filesystem>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/id.h"
#include "engine/base/identity.h"
#include "engine/base/log.h"
#include "engine/base/numbers/hash.h"
#include "engine/store/store_files.h"

namespace runbook {
namespace {

constexpr std::size_t kDirectoryIdDigits = 32;
constexpr std::size_t kMostIdFileBytes = 4096;

struct InodeIdentity {
  std::string text;
  bool has_birth_time = false;
};

/// Returns the inode and the birth time, since file systems reuse inodes. Without birth times a
/// file has its change time instead; that of a directory changes with every entry. The device
/// number is left out, because it can change at a reboot.
InodeIdentity inode_identity(const std::filesystem::path& path) {
  struct statx status {};
  if (::statx(AT_FDCWD, path.c_str(), 0, STATX_BASIC_STATS | STATX_BTIME, &status) != 0) {
    return {.text = path.string()};
  }
  const bool has_birth_time = (status.stx_mask & STATX_BTIME) != 0 && status.stx_btime.tv_sec != 0;
  statx_timestamp time{};
  if (has_birth_time) {
    time = status.stx_btime;
  } else if (!S_ISDIR(status.stx_mode)) {
    time = status.stx_ctime;
  }
  return {.text = fmt::format("{} {}.{}", status.stx_ino, time.tv_sec, time.tv_nsec),
          .has_birth_time = has_birth_time};
}

/// Returns an empty string if the file is missing or unreadable.
std::string read_id_file(const std::filesystem::path& file) {
  std::error_code absent;
  try {
    return std::filesystem::is_regular_file(file, absent) ? read_file(file, kMostIdFileBytes) : "";
  } catch (const Error& error) {
    log_debug(error.message);
    return "";
  }
}

void create_id_file(const std::filesystem::path& file) {
  try {
    create_store_folder(file.parent_path());  // with --state it may not exist yet
    write_new_file(file, new_uuid() + "\n", 0644);
  } catch (const Error& error) {  // a read-only checkout
    log_debug(error.message);
  }
}

/// With --state, a directory that is not a checkout has no .runbook. Creating one would make it the
/// project root of all directories below it, so its birth time serves instead.
bool needs_id_file(const std::filesystem::path& root) {
  std::error_code absent;
  return std::filesystem::exists(root / ".runbook", absent) ||
         std::filesystem::exists(root / ".git", absent) ||
         (std::filesystem::is_directory(root, absent) && !inode_identity(root).has_birth_time);
}

}  // namespace

std::string working_directory_id(const RunOptions& options) {
  const std::filesystem::path file = options.root / ".runbook" / "working-directory";
  const bool is_test = !options.files.empty();  // a real run may create the file during a test
  std::string random = is_test ? "" : read_id_file(file);
  if (random.empty() && !is_test && options.dry_run == nullptr && needs_id_file(options.root)) {
    create_id_file(file);
    random = read_id_file(file);
  }
  const std::string machine =
      is_on_volume(options.workspace) ? "" : read_id_file("/etc/machine-id") + "\n" + host_name();
  const std::string facts = fmt::format("{}\n{}\n{}{}", machine, inode_identity(options.root).text,
                                        random, random.empty() ? "" : inode_identity(file).text);
  return to_hex(sha256(facts)).substr(0, kDirectoryIdDigits);
}

}  // namespace runbook
