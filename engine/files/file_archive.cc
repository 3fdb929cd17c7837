#include "engine/files/file_archive.h"

#include <zlib.h>

#include <cstdint>
#include <memory>
#include <system_error>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/json.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

constexpr std::string_view kArchiveContext = "project files";

[[noreturn]] void reject_archive(const std::string& problem) {
  throw advised_error(
      Code::journal_corrupt, "the recorded project files " + problem,
      format_advice("record them again: {}", CommandLine{"resume", {}, {{"--update"}}}));
}

Json as_binary(const std::string& bytes) {
  return Json::binary({bytes.begin(), bytes.end()});
}

std::string from_binary(const Json& value) {
  return {value.get_binary().begin(), value.get_binary().end()};
}

/// A path must not pass through another entry, which may be a link to anywhere.
bool stays_in_project(const std::string& name, const FileArchive& files) {
  const std::filesystem::path path(name);
  if (!path.has_filename() || path.is_absolute() || name != path.lexically_normal().string() ||
      name == "." || *path.begin() == ".." || name.find('\0') != std::string::npos) {
    return false;
  }
  for (auto parent = path.parent_path(); !parent.empty(); parent = parent.parent_path()) {
    if (files.contains(parent.string())) {
      return false;
    }
  }
  return true;
}

}  // namespace

std::optional<ArchivedFile> read_archived_file(const std::filesystem::path& path) {
  namespace fs = std::filesystem;
  const fs::file_status status = fs::symlink_status(path);
  if (fs::is_symlink(status)) {
    return ArchivedFile{ArchivedFile::Type::link, fs::read_symlink(path).string()};
  }
  if (!fs::is_regular_file(status)) {
    return std::nullopt;
  }
  const bool is_executable = (status.permissions() & fs::perms::owner_exec) != fs::perms::none;
  return ArchivedFile{is_executable ? ArchivedFile::Type::executable : ArchivedFile::Type::regular,
                      read_file(path, kMostArchiveBytes)};
}

std::string pack_archive(const FileArchive& files) {
  Json entries = Json::array();
  for (const auto& [name, file] : files) {
    entries.push_back({as_binary(name), file.type, as_binary(file.content)});
  }
  const std::vector<std::uint8_t> plain = Json::to_cbor(entries);
  uLongf size = compressBound(plain.size());
  std::string packed(size, '\0');
  const int result =
      compress(reinterpret_cast<Bytef*>(packed.data()), &size, plain.data(), plain.size());
  RB_CHECK(result == Z_OK);
  packed.resize(size);
  return packed;
}

FileArchive unpack_archive(std::string_view packed) {
  uLongf size = 2 * kMostArchiveBytes;  // with room for the names; unused pages cost no memory
  const auto plain = std::make_unique_for_overwrite<Bytef[]>(size);
  if (uncompress(plain.get(), &size, reinterpret_cast<const Bytef*>(packed.data()),
                 packed.size()) != Z_OK) {
    reject_archive("cannot be decompressed");
  }
  FileArchive files;
  try {
    // The parser for a string is shared with optimised code, and that for pointers is not.
    const std::string bytes(reinterpret_cast<const char*>(plain.get()), size);
    for (const Json& entry : Json::from_cbor(bytes)) {
      files[from_binary(entry.at(0))] = {entry.at(1).get<ArchivedFile::Type>(),
                                         from_binary(entry.at(2))};
    }
  } catch (const Json::exception&) {
    reject_archive("cannot be decoded");
  }
  for (const auto& entry : files) {
    if (!stays_in_project(entry.first, files)) {
      reject_archive("include a path outside the project");
    }
  }
  return files;
}

std::string encrypt_archive(const StateKeys& keys, std::string_view packed) {
  return keys.encrypt(packed, kArchiveContext);
}

FileArchive load_archive(Store& store, const std::string& blob) {
  const std::optional<std::string> encrypted = store.get_blob(blob);
  if (!encrypted) {
    reject_archive("are missing from the database");
  }
  // A dry run reads the blobs through a store in memory, which has no keys.
  const StateKeys keys =
      store.shared() != nullptr ? store.shared()->keys() : StateKeys::from_environment();
  const std::optional<std::string> packed = keys.decrypt(*encrypted, kArchiveContext);
  if (!packed) {
    keys.reject(*encrypted, "the archive of the project's files");
  }
  return unpack_archive(*packed);
}

std::map<std::string, std::string_view> archive_changes(const FileArchive& before,
                                                        const FileArchive& after) {
  std::map<std::string, std::string_view> changes;
  for (const auto& [name, file] : after) {
    const auto old = before.find(name);
    if (old == before.end()) {
      changes[name] = "added";
    } else if (old->second != file) {
      changes[name] = "changed";
    }
  }
  for (const auto& entry : before) {
    if (!after.contains(entry.first)) {
      changes[entry.first] = "removed";
    }
  }
  return changes;
}

}  // namespace runbook
