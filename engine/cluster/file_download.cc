#include "engine/cluster/file_download.h"

#include <fmt/core.h>

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/library_error.h"
#include "engine/base/text/shown_text.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

bool is_downloaded(const SavedFile& file, const fs::path& path) {
  if (file.type == SavedFile::Type::directory) {
    return fs::is_directory(path);
  }
  if (file.type == SavedFile::Type::link) {
    return fs::is_symlink(path) && fs::read_symlink(path).string() == file.content;
  }
  return fs::is_regular_file(path) && fs::file_size(path) == file.content.size() &&
         read_file(path) == file.content;
}

/// Returns "" if the file may be written.
std::string_view download_obstacle(const SavedFile& file, const fs::path& destination,
                                   bool may_overwrite) {
  if (!resolved_name(destination, file.name)) {
    return "is below a link that leaves the directory";
  }
  const fs::file_status status = fs::symlink_status(destination / file.name);
  if (!fs::exists(status)) {
    return {};
  }
  if (fs::is_directory(status)) {
    return "is a directory";
  }
  if (file.is_key) {
    return "may be another key, and is never overwritten";
  }
  return may_overwrite ? "" : "is different";
}

}  // namespace

void download_saved_files(const SavedFiles& files, const fs::path& destination,
                          bool may_overwrite) {
  try {
    std::vector<const SavedFile*> needed;
    std::string conflicts;
    for (const auto& [name, file] : files) {
      if (is_downloaded(file, destination / name)) {
        continue;
      }
      needed.push_back(&file);
      const std::string_view obstacle = download_obstacle(file, destination, may_overwrite);
      if (!obstacle.empty()) {
        conflicts += fmt::format("\n  {} {}", one_line(name), obstacle);
      }
    }
    if (!conflicts.empty()) {
      refuse(Code::download_conflict,
             fmt::format("nothing was downloaded, because of these paths in {}:{}",
                         destination.string(), conflicts),
             fmt::format("choose another directory with --to, or other files with --only{}",
                         may_overwrite ? "" : "\nor replace those that differ with --overwrite"));
    }
    for (const SavedFile* file : needed) {
      file->write_to(destination);
    }
  } catch (const fs::filesystem_error& error) {
    throw Error(Code::file_unwritable, error_of(error).message);
  }
}

}  // namespace runbook
