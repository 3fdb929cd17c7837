#include "engine/store/postgres/file_listing.h"

#include <dirent.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <ctime>
#include <memory>
#include <optional>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/fs/file.h"

namespace runbook::postgres {
namespace {

/// Returns no names if the directory has just been removed, and nullopt if it cannot be read.
std::optional<std::vector<std::string>> names_in(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  const std::unique_ptr<DIR, int (*)(DIR*)> directory(opendir(folder.c_str()), closedir);
  if (!directory) {
    return errno == ENOENT || errno == ENOTDIR ? std::optional(names) : std::nullopt;
  }
  while (const dirent* entry = readdir(directory.get())) {
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") {
      names.emplace_back(name);
    }
  }
  return names;
}

std::vector<std::string> required_names_in(const std::filesystem::path& folder) {
  std::optional<std::vector<std::string>> names = names_in(folder);
  if (!names) {
    throw Error(Code::file_unreadable,
                fmt::format("cannot list {}: {}", folder.string(), std::strerror(errno)));
  }
  return *std::move(names);
}

/// One entry with everything below it.
struct EntryListing {
  /// Returns false if the entry exceeds a limit or cannot be read.
  bool add(const std::filesystem::path& folder, const std::string& name);

  std::map<std::string, ListedFile> files;
  std::uint64_t bytes = 0;
};

bool EntryListing::add(const std::filesystem::path& folder, const std::string& name) {
  const std::filesystem::path path = folder / name;
  struct stat status = {};
  if (lstat(path.c_str(), &status) != 0) {
    return errno == ENOENT || errno == ENOTDIR;
  }
  const int mode = static_cast<int>(status.st_mode & 0777);
  if (S_ISLNK(status.st_mode)) {
    files[name] = {FileKind::link, 0, change_stamp(status)};
  } else if (S_ISREG(status.st_mode)) {
    files[name] = {FileKind::regular, mode, change_stamp(status)};
    bytes += static_cast<std::uint64_t>(status.st_size);
    if (access(path.c_str(), R_OK) != 0 && errno != ENOENT) {
      return false;
    }
  } else if (S_ISDIR(status.st_mode)) {
    files[name] = {FileKind::directory, mode, {}};
    const std::optional<std::vector<std::string>> children = names_in(path);
    if (!children) {
      return false;
    }
    for (const std::string& child : *children) {
      if (!add(folder, fmt::format("{}/{}", name, child))) {
        return false;
      }
    }
  }
  return bytes <= kMostEntryBytes && files.size() <= kMostEntryFiles;
}

/// Returns the entries that travel. Those that a run needs most come first, within the total limit.
std::vector<std::string> travelling_entries(const std::filesystem::path& folder) {
  std::vector<std::string> entries;
  std::vector<std::string> temporary;
  for (const std::string& name : required_names_in(folder)) {
    if (name == "files" || name == "until_end" || name == "attempts") {
      for (const std::string& child : required_names_in(folder / name)) {
        (child.starts_with("tmp-") || name == "attempts" ? temporary : entries)
            .push_back(fmt::format("{}/{}", name, child));
      }
    } else if (name == "secrets.json" || name == "secrets.json.log" ||
               name.starts_with("devspace-purge-")) {
      entries.insert(entries.begin(), name);
    }
  }
  entries.insert(entries.end(), temporary.begin(), temporary.end());
  return entries;
}

}  // namespace

std::map<std::string, ListedFile> list_run_files(const std::filesystem::path& folder,
                                                 std::set<std::string>& oversized) {
  std::map<std::string, ListedFile> files;
  std::uint64_t bytes = 0;
  for (const std::string& name : travelling_entries(folder)) {
    EntryListing entry;
    if (oversized.contains(name) || !entry.add(folder, name) ||
        bytes + entry.bytes > kMostRunBytes) {
      oversized.insert(name);
      files[name] = {FileKind::oversized, 0, {}};
    } else {
      bytes += entry.bytes;
      files.merge(entry.files);
    }
  }
  return files;
}

bool is_confidential(std::string_view name) {
  return !name.starts_with("until_end/creates-") && !name.starts_with("files/chain-resets/") &&
         !name.starts_with("attempts/shared-");
}

}  // namespace runbook::postgres
