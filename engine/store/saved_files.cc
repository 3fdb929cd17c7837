#include "engine/store/saved_files.h"

#include <fmt/core.h>

#include <cstddef>
#include <sstream>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/store/shared_store.h"

namespace runbook {

namespace fs = std::filesystem;

std::string SavedFile::key_marker() const {
  return std::string(kKeyMarkerPrefix) + to_hex(sha256(content));
}

std::string SavedFile::encode() const {
  return fmt::format("{} {} {:d} {}\n{}", static_cast<char>(type), mode, is_key, archive, name) +
         '\0' + content;
}

SavedFile SavedFile::decode(std::string_view bytes) {
  const std::size_t name_start = bytes.find('\n') + 1;
  const std::size_t name_end = bytes.find('\0', name_start);
  std::istringstream header{std::string(bytes.substr(0, name_start))};
  SavedFile file;
  char letter = 0;
  if (!(header >> letter >> file.mode >> file.is_key >> file.archive) ||
      name_end == std::string_view::npos) {
    throw Error(Code::journal_corrupt, "a saved file of the run cannot be decoded");
  }
  file.type = static_cast<Type>(letter);
  file.name = bytes.substr(name_start, name_end - name_start);
  file.content = bytes.substr(name_end + 1);
  return file;
}

void SavedFile::write_to(const fs::path& root) const {
  const fs::path path = root / name;
  if (!resolved_name(root, name)) {
    throw Error(Code::file_unwritable,
                fmt::format("cannot write {}: the path leads out of {}", name, root.string()));
  }
  fs::create_directories(path.parent_path());
  if (type == Type::directory && fs::is_directory(path)) {
    return;
  }
  if (type != Type::file || fs::is_symlink(path)) {
    fs::remove(path);
  }
  if (type == Type::file) {
    write_file_atomically(path, content, mode);
  } else if (type == Type::link) {
    fs::create_symlink(content, path);
  } else {
    fs::create_directory(path);
    fs::permissions(path, static_cast<fs::perms>(mode) | fs::perms::owner_all);
  }
}

SavedFiles load_saved_files(SharedStore& store, const std::string& run) {
  SavedFiles files;
  for (const auto& stored : store.read_stored_files(run, kSavedFilePrefix)) {
    SavedFile file = SavedFile::decode(stored.second);
    const std::string name = file.name;
    files.emplace(name, std::move(file));
  }
  return files;
}

std::optional<std::string> resolved_name(const fs::path& root, const fs::path& name) {
  const fs::path path = root / name;
  std::error_code unresolvable;  // then the directory is empty, which is outside the root
  const fs::path directory = fs::weakly_canonical(path.parent_path(), unresolvable);
  const fs::path relative = (directory / path.filename())
                                .lexically_normal()
                                .lexically_relative(fs::weakly_canonical(root));
  if (relative.empty() || *relative.begin() == "..") {
    return std::nullopt;
  }
  return (relative.has_filename() ? relative : relative.parent_path()).string();
}

}  // namespace runbook
