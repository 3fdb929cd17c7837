#include "engine/cluster/workspace.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <optional>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/file.h"
#include "engine/base/shown_text.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

[[noreturn]] void reject_unwritable(const fs::path& path) {
  throw Error(Code::file_unwritable,
              fmt::format("cannot write {}: {}", path.string(), std::strerror(errno)),
              "check the size and the permissions of the job's volume, then runbook resume");
}

/// Does not sync, because one syncfs() is much faster than an fsync() for each file.
void place_file(const fs::path& root, const std::string& name, const ArchivedFile& file) {
  const fs::path temporary = root / ".runbook" / "installing";
  fs::remove(temporary);
  if (file.type == ArchivedFile::Type::link) {
    fs::create_symlink(file.content, temporary);
  } else {
    if (!(std::ofstream(temporary, std::ios::binary) << file.content << std::flush)) {
      reject_unwritable(root / name);
    }
    fs::permissions(temporary,
                    fs::perms(file.type == ArchivedFile::Type::executable ? 0755 : 0644));
  }
  fs::create_directories((root / name).parent_path());
  fs::rename(temporary, root / name);
}

/// Also removes directories that become empty, since a file may take their name.
void remove_installed_file(const fs::path& root, fs::path name) {
  if (!fs::is_directory(fs::symlink_status(root / name))) {
    fs::remove(root / name);
  }
  do {
    name = name.parent_path();
  } while (!name.empty() && ::rmdir((root / name).c_str()) == 0);
}

void reject_conflicts(const fs::path& root, const FileArchive& before, const FileArchive& after) {
  std::vector<std::string> conflicts;
  for (const auto& change : archive_changes(before, after)) {
    const std::string& name = change.first;
    const std::optional<ArchivedFile> present = read_archived_file(root / name);
    const auto is_from = [&](const FileArchive& files) {
      return files.contains(name) && files.at(name).content == present->content;
    };
    if (present && !is_from(before) && !is_from(after)) {
      conflicts.push_back(name);
    }
  }
  if (!conflicts.empty()) {
    refuse(Code::files_differ,
           "--update would overwrite files that the run has changed on its volume: " +
               one_line(fmt::format("{}", fmt::join(conflicts, ", "))),
           "revert your changes to those files, then: runbook resume --update\n"
           "or overwrite the run's versions:          runbook resume --accept-files");
  }
}

}  // namespace

void install_files(const fs::path& root, const std::string& blob,
                   const std::function<FileArchive(const std::string& blob)>& load,
                   bool may_overwrite) {
  const fs::path marker = root / ".runbook" / "installed-files";
  const fs::path unfinished = root / ".runbook" / "installing-files";
  if (fs::exists(unfinished) && read_file(unfinished) != blob) {
    install_files(root, read_file(unfinished), load, true);  // so that the differences are known
  }
  const std::string installed = fs::exists(marker) ? read_file(marker) : "";
  if (installed == blob) {
    return;
  }
  const FileArchive before = installed.empty() ? FileArchive() : load(installed);
  const FileArchive after = load(blob);
  if (!may_overwrite && !fs::exists(unfinished)) {
    reject_conflicts(root, before, after);
  }
  make_private_directory(marker.parent_path());
  write_file_atomically(unfinished, blob);
  const auto changes = archive_changes(before, after);
  for (const auto& change : changes) {
    if (!after.contains(change.first)) {
      remove_installed_file(root, change.first);
    }
  }
  for (const auto& change : changes) {
    if (after.contains(change.first)) {
      place_file(root, change.first, after.at(change.first));
    }
  }
  const FileDescriptor directory(::open(marker.parent_path().c_str(), O_RDONLY | O_CLOEXEC));
  if (::syncfs(directory.get()) != 0 || ::rename(unfinished.c_str(), marker.c_str()) != 0 ||
      ::fsync(directory.get()) != 0) {
    reject_unwritable(marker);
  }
}

}  // namespace runbook
