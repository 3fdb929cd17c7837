#include "engine/step/replay/rules/file_stamps.h"

#include <fmt/core.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <set>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"

namespace runbook::replay {
namespace {

constexpr std::int64_t kLargestHashed = 64 << 10;

}  // namespace

std::optional<FileSummary> FileStamps::summarize(const std::string& path, std::size_t limit) {
  FileSummary summary;
  if (!add(path, true, limit, summary)) {
    return std::nullopt;
  }
  return summary;
}

bool FileStamps::add(const std::string& path, bool follows, std::size_t limit,
                     FileSummary& summary) {
  if (++summary.files > limit) {
    return false;
  }
  struct stat status = {};
  int failed = ::lstat(path.c_str(), &status);
  if (failed == 0 && S_ISLNK(status.st_mode)) {
    std::error_code unreadable;
    summary.text += "->" + std::filesystem::read_symlink(path, unreadable).string() + '\0';
    if (unreadable || !follows) {
      return !unreadable;
    }
    failed = ::stat(path.c_str(), &status);
  }
  if (failed != 0) {
    return errno == ENOENT || errno == ENOTDIR;
  }
  summary.text += fmt::format("{} {} {} ", status.st_mode, status.st_uid, status.st_gid);
  if (S_ISDIR(status.st_mode)) {
    return add_entries(path, limit, summary);
  }
  if (!S_ISREG(status.st_mode)) {
    return !follows;  // reading a device or a pipe would consume its data
  }
  if (status.st_size > kLargestHashed) {
    summary.text += fmt::format("{} {}", status.st_size, nanoseconds_since_epoch(status.st_mtim));
    return true;
  }
  return add_content(path, status, summary);
}

bool FileStamps::add_entries(const std::string& directory, std::size_t limit,
                             FileSummary& summary) {
  std::set<std::string> names;
  std::error_code failure;
  std::filesystem::directory_iterator entry(directory, failure);
  for (; !failure && entry != std::filesystem::directory_iterator(); entry.increment(failure)) {
    names.insert(entry->path().filename().string());
    if (summary.files + names.size() > limit) {
      return false;
    }
  }
  names.erase(".runbook");
  for (const std::string& name : names) {
    summary.text += '/' + name + '\0';
    if (!add(directory + '/' + name, false, limit, summary)) {
      return false;
    }
  }
  summary.text += '\n';
  return !failure;
}

bool FileStamps::add_content(const std::string& path, const struct stat& status,
                             FileSummary& summary) {
  Content& content = contents_[path];
  if (const std::optional<ChangeStamp> stamp = change_stamp(status);
      !stamp || content.stamp != stamp) {
    std::string bytes;
    try {
      bytes = read_file(path, kLargestHashed);
    } catch (const Error&) {
      return false;
    }
    content = {.hash = to_hex(sha256(bytes))};
    // Files in /proc and /sys report a wrong size, and change without a new timestamp.
    if (static_cast<std::int64_t>(bytes.size()) == status.st_size) {
      content.stamp = stamp;
    }
  }
  summary.text += content.hash;
  return true;
}

bool has_alias(const std::string& path) {
  std::error_code failure;
  return std::filesystem::weakly_canonical(path, failure) != path;
}

}  // namespace runbook::replay
