#include "engine/store/postgres/run_files.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "engine/store/postgres/run_directory.h"
#include "engine/store/saved_files.h"

namespace runbook::postgres {
namespace {

namespace fs = std::filesystem;

bool has_content(FileKind kind) {
  return kind == FileKind::regular || kind == FileKind::link;
}

/// Returns the bytes of a file or the target of a link; nullopt if it has just been removed.
std::optional<std::string> local_content(const fs::path& path, FileKind kind) {
  if (kind == FileKind::link) {
    std::error_code removed;
    const fs::path target = fs::read_symlink(path, removed);
    return removed ? std::nullopt : std::optional(target.string());
  }
  try {
    return read_file(path, kMostRunBytes);
  } catch (const Error& error) {
    if (error.code != Code::file_not_found) {
      throw;
    }
    return std::nullopt;
  }
}

void write_local(const fs::path& path, FileKind kind, int mode, const std::string& content) {
  make_private_directory(path.parent_path());
  std::error_code failure;
  const fs::file_type present = fs::symlink_status(path, failure).type();
  const bool has_type = (kind == FileKind::directory && present == fs::file_type::directory) ||
                        (kind == FileKind::regular && present == fs::file_type::regular);
  failure.clear();
  if (!has_type) {
    fs::remove_all(path, failure);
  }
  if (kind == FileKind::regular) {
    write_file_atomically(path, content, mode);
  } else if (kind == FileKind::link) {
    fs::create_symlink(content, path, failure);
  } else {
    make_private_directory(path);
    fs::permissions(path, static_cast<fs::perms>(mode) | fs::perms::owner_all, failure);
  }
  if (failure) {
    throw Error(Code::file_unwritable,
                fmt::format("cannot write {}: {}", path.string(), failure.message()));
  }
}

void remove_local(const fs::path& path) {
  std::error_code failure;
  fs::remove(path, failure);
  if (failure && failure != std::errc::directory_not_empty &&
      failure != std::errc::not_a_directory) {
    throw Error(Code::file_unwritable,
                fmt::format("cannot remove {}: {}", path.string(), failure.message()));
  }
}

}  // namespace

RunFiles::RunFiles(fs::path folder, std::string run, const StateKeys& keys)
    : folder_(std::move(folder)), run_(std::move(run)), keys_(keys) {}

void RunFiles::load(Connection& connection) {
  Result rows = connection.query(
      "SELECT name, token, kind, mode, size, digest, is_encrypted FROM runbook.file WHERE run = $1",
      run_);
  while (rows.next()) {
    const fs::path name = rows.text(0);
    if (name.empty() || name.is_absolute() || std::ranges::find(name, "..") != name.end()) {
      throw Error(Code::journal_corrupt, fmt::format("run {} has a file with the invalid name {}",
                                                     run_, one_line(name.string())));
    }
    stored_[name] = {.token = static_cast<std::uint64_t>(rows.integer(1)),
                     .kind = static_cast<FileKind>(rows.integer(2)),
                     .mode = static_cast<int>(rows.integer(3)),
                     .size = static_cast<std::uint64_t>(rows.integer(4)),
                     .digest = rows.text(5),
                     .is_encrypted = rows.integer(6) != 0};
  }
}

std::string file_part_context(const std::string& run, const std::string& name,
                              std::uint64_t start) {
  return fmt::format("file {} {} {}", run, start, name);
}

std::string RunFiles::read_stored(Connection& connection, const std::string& name,
                                  const Stored& file) const {
  std::string content;
  if (!has_content(file.kind)) {
    return content;
  }
  if (!file.is_encrypted && is_confidential(name)) {  // encryption also authenticates it
    throw Error(Code::journal_corrupt,
                fmt::format("the stored file {} of run {} is not encrypted", one_line(name), run_));
  }
  Result parts = connection.query(
      "SELECT data FROM runbook.file_part WHERE run = $1 AND name = $2 ORDER BY start", run_,
      Bytea{name});
  while (parts.next()) {
    const std::optional<std::string> part =
        file.is_encrypted
            ? keys_.decrypt(parts.view(0), file_part_context(run_, name, content.size()))
            : parts.text(0);
    if (!part) {
      keys_.reject(parts.view(0), fmt::format("the file {} of run {}", one_line(name), run_));
    }
    content += *part;
  }
  return content;
}

std::optional<std::string> RunFiles::read(Connection& connection, const std::string& name) const {
  const auto file = stored_.find(name);
  if (file == stored_.end() || file->second.kind != FileKind::regular) {
    return std::nullopt;
  }
  return read_stored(connection, name, file->second);
}

std::map<std::string, std::string> RunFiles::read_all(Connection& connection,
                                                      std::string_view prefix) const {
  std::map<std::string, std::string> contents;
  for (const auto& [name, file] : stored_) {
    if (name.starts_with(prefix) && file.kind == FileKind::regular) {
      contents[name] = read_stored(connection, name, file);
    }
  }
  return contents;
}

bool RunFiles::Stored::stays_in_database(std::string_view name) const {
  return !is_local && kind == FileKind::regular &&
         (name.starts_with(kEditSetPrefix) || name.starts_with(kSavedFilePrefix));
}

void RunFiles::require_key(const std::string& name, const Stored& file) const {
  if (file.is_encrypted && keys_.empty()) {
    keys_.reject({}, fmt::format("the file {} of run {}", one_line(name), run_));
  }
}

void RunFiles::remove_outdated(std::uint64_t current_token) const {
  for (auto entry = stored_.rbegin(); entry != stored_.rend(); ++entry) {  // content first
    const auto& [name, file] = *entry;
    if ((file.kind == FileKind::removed || file.stays_in_database(name)) &&
        file.token > current_token) {
      remove_local(folder_ / name);
    }
  }
}

std::vector<std::string> RunFiles::download(Connection& connection, std::uint64_t current_token,
                                            bool restores) {
  remove_outdated(current_token);
  std::vector<std::string> missing;
  for (const auto& [name, file] : stored_) {
    const bool is_newer = file.token > current_token;
    if (file.kind == FileKind::oversized && is_newer) {
      missing.push_back(name);
    }
    if (file.kind == FileKind::oversized || file.kind == FileKind::removed) {
      continue;
    }
    std::error_code absent;
    const bool is_current =
        !is_newer && (!restores || fs::exists(fs::symlink_status(folder_ / name, absent)));
    if (is_current || file.stays_in_database(name)) {
      require_key(name, file);
      continue;
    }
    const std::string content = read_stored(connection, name, file);
    if (restores && content.size() != file.size) {  // without the lock, it may just have changed
      throw Error(Code::journal_corrupt,
                  fmt::format("the stored file {} of run {} is incomplete", one_line(name), run_));
    }
    write_local(folder_ / name, file.kind, file.mode, content);
  }
  return missing;
}

void RunFiles::collect_file(Changes& changes, const std::string& name, const ListedFile& listed) {
  const Stored& stored = stored_[name];
  const bool is_same_kind = stored.kind == listed.kind && stored.mode == listed.mode;
  if (is_same_kind &&
      (!has_content(listed.kind) || (listed.stamp && listed.stamp == stored.stamp))) {
    return;
  }
  std::optional<std::string> content;
  if (has_content(listed.kind)) {
    content = local_content(folder_ / name, listed.kind);
    if (!content) {
      has_removal_ = true;
      return;
    }
  }
  replace(changes, name, listed, content);
}

void RunFiles::replace(Changes& changes, const std::string& name, const ListedFile& listed,
                       const std::optional<std::string>& content) {
  Stored& stored = stored_[name];
  const bool is_same_kind = stored.kind == listed.kind && stored.mode == listed.mode;
  Stored file{.kind = listed.kind, .mode = listed.mode, .stamp = listed.stamp};
  Json record{{"start", 0}};
  if (content) {
    file.is_encrypted = is_confidential(name);
    if (file.is_encrypted && keys_.empty()) {
      refuse(Code::state_key_missing,
             fmt::format("the file {} of run {} must be encrypted, but {} is not set",
                         one_line(name), run_, kStateKeyVariable));
    }
    const auto digest_of = [&](std::string_view bytes) {
      return file.is_encrypted ? keys_.digest(bytes) : to_hex(sha256(bytes));
    };
    file.size = content->size();
    file.digest = digest_of(*content);
    if (is_same_kind && file.digest == stored.digest) {
      stored.stamp = listed.stamp;
      return;
    }
    const std::string_view bytes = *content;
    const bool has_grown = is_same_kind && stored.size < file.size &&
                           digest_of(bytes.substr(0, stored.size)) == stored.digest;
    const std::uint64_t start = has_grown ? stored.size : 0;
    record["start"] = start;
    record["data"] = changes.add_content(
        file.is_encrypted ? keys_.encrypt(bytes.substr(start), file_part_context(run_, name, start))
                          : std::string(bytes.substr(start)));
  }
  record.update({{"name", changes.add_content(name)},
                 {"kind", static_cast<int>(file.kind)},
                 {"mode", file.mode},
                 {"size", file.size},
                 {"digest", file.digest},
                 {"is_encrypted", file.is_encrypted}});
  changes.add_record("files", std::move(record));
  stored = std::move(file);
}

void RunFiles::collect_once(Changes& changes) {
  const std::map<std::string, ListedFile> listing = list_run_files(folder_, oversized_);
  for (const auto& [name, listed] : listing) {
    collect_file(changes, name, listed);
    stored_[name].is_local = true;
  }
  for (const auto& [name, stored] : stored_) {
    // An oversized entry that is missing here may still exist on its host.
    if (has_content(stored.kind) || stored.kind == FileKind::directory) {
      // A session never removes secrets.json, which may hold the only copy of a credential.
      if (!listing.contains(name) && name != "secrets.json" && !stored.stays_in_database(name) &&
          has_marker(folder_)) {
        collect_file(changes, name, {.kind = FileKind::removed});
        has_removal_ = true;
      }
    }
  }
}

// A file that is renamed during the listing can be missed under both names.
void RunFiles::collect(Changes& changes) {
  has_removal_ = false;
  collect_once(changes);
  if (has_removal_) {
    collect_once(changes);
  }
}

}  // namespace runbook::postgres
