#include "engine/files/file_version.h"

#include <sys/stat.h>

#include <fstream>
#include <sstream>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/numbers/git_blob.h"

namespace runbook {
namespace {

FileSnapshot snapshot_of_content(SavedFile::Type type, int mode, std::string content) {
  std::istringstream stream(content);
  std::string id = git_blob_id(stream, content.size());
  return {{type, mode, std::move(id)}, std::move(content)};
}

}  // namespace

FileSnapshot read_snapshot(const std::filesystem::path& path) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) {
    return {};
  }
  const int mode = static_cast<int>(status.st_mode & 0777);
  if (S_ISDIR(status.st_mode)) {
    return {.version = {SavedFile::Type::directory, mode}};
  }
  if (S_ISLNK(status.st_mode)) {
    std::error_code removed;  // then the target is empty
    return snapshot_of_content(SavedFile::Type::link, mode,
                               std::filesystem::read_symlink(path, removed));
  }
  FileSnapshot unsaved{{SavedFile::Type::file, mode}, std::nullopt};
  if (!S_ISREG(status.st_mode)) {
    return unsaved;
  }
  if (const auto size = static_cast<std::uint64_t>(status.st_size); size > kMostEditedFileBytes) {
    std::ifstream stream(path, std::ios::binary);
    unsaved.version.id = stream ? git_blob_id(stream, size) : "";
    return unsaved;
  }
  try {
    return snapshot_of_content(SavedFile::Type::file, mode, read_file(path, kMostEditedFileBytes));
  } catch (const Error&) {
    return unsaved;
  }
}

}  // namespace runbook
