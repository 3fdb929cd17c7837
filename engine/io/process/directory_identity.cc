#include "engine/io/process/directory_identity.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>

#include <cstddef>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/log.h"
#include "engine/base/numbers/hash.h"
#include "engine/io/process/process_table.h"

namespace runbook {
namespace {

constexpr std::size_t kDirectoryIdDigits = 32;
constexpr std::size_t kMostIdFileBytes = 4096;

/// The containers of one image see equal inodes there, but each has its own changes.
bool is_in_container_image(const std::filesystem::path& path) {
  struct statfs file_system {};
  struct stat directory {};
  struct stat top {};
  return ::statfs(path.c_str(), &file_system) == 0 && file_system.f_type == OVERLAYFS_SUPER_MAGIC &&
         ::stat(path.c_str(), &directory) == 0 && ::stat("/", &top) == 0 &&
         directory.st_dev == top.st_dev;
}

}  // namespace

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

std::string read_id_file(const std::filesystem::path& file) {
  std::error_code absent;
  try {
    return std::filesystem::is_regular_file(file, absent) ? read_file(file, kMostIdFileBytes) : "";
  } catch (const Error& error) {
    log_debug(error.message);
    return "";
  }
}

std::string directory_id(const std::filesystem::path& root, std::string_view machine,
                         std::string_view random) {
  const std::string facts =
      fmt::format("{}\n{}\n{}{}", machine, inode_identity(root).text, random,
                  random.empty() ? "" : inode_identity(root / kDirectoryIdFile).text);
  return to_hex(sha256(facts)).substr(0, kDirectoryIdDigits);
}

std::string boot_directory_id(const std::filesystem::path& root) {
  if (boot_id().empty() || is_in_container_image(root)) {
    return {};
  }
  return directory_id(root, boot_id(), read_id_file(root / kDirectoryIdFile));
}

}  // namespace runbook
