#include "engine/files/edits/file_saver.h"

#include <algorithm>
#include <cstddef>
#include <exception>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/library_error.h"
#include "engine/base/path.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t kMostSavedPathBytes = std::uintmax_t{16} << 20;
constexpr std::uintmax_t kMostSavedBytes = std::uintmax_t{32} << 20;
constexpr std::size_t kMostSavedFiles = 1'000;

/// A recorded path with everything below it.
struct SavedTree {
  void add(const fs::path& root, const std::string& name) {
    const fs::path path = root / name;
    const fs::file_status status = fs::symlink_status(path);
    SavedFile& file = files[name];
    file.name = name;
    file.mode = static_cast<int>(status.permissions() & fs::perms::all);
    bytes += fs::is_regular_file(status) ? fs::file_size(path) : 0;
    if (bytes > kMostSavedPathBytes || files.size() > kMostSavedFiles) {
      throw Error(Code::file_too_large, "it exceeds the limit of 16 MiB or 1,000 files");
    }
    if (fs::is_regular_file(status)) {
      file.type = SavedFile::Type::file;
      file.content = read_file(path, kMostSavedPathBytes);
    } else if (fs::is_symlink(status)) {
      file.type = SavedFile::Type::link;
      file.content = fs::read_symlink(path).string();
    } else if (fs::is_directory(status)) {
      file.type = SavedFile::Type::directory;
      file.content = "/";
      for (const fs::directory_entry& entry : fs::directory_iterator(path)) {
        file.content += add_entry(root, name, entry.path().filename());
      }
    }
  }

  /// Returns the entry's part of the directory's content.
  std::string add_entry(const fs::path& root, const std::string& directory,
                        const std::string& entry) {
    const std::string name = join_path(directory, entry);
    if (entry == ".runbook") {
      return {};
    }
    try {
      add(root, name);
    } catch (const std::exception&) {
      if (fs::exists(fs::symlink_status(root / name))) {
        throw;
      }
      // A concurrent step has removed it.
      std::erase_if(files, [&name](const auto& file) { return is_under(file.first, name); });
      return {};
    }
    return entry + "/";
  }

  SavedFiles files;
  std::uintmax_t bytes = 0;
};

}  // namespace

FileSaver::Copy::Copy(const SavedFile& file)
    : type(file.type),
      bytes(file.content.size()),
      digest(sha256(file.encode())),
      key_marker(file.is_key ? file.key_marker() : "") {}

FileSaver::FileSaver(fs::path root, fs::path run_folder, std::string archive,
                     const std::vector<std::string>& recorded)
    : root_(std::move(root)), run_folder_(std::move(run_folder)), archive_(std::move(archive)) {
  for (const std::string& path : recorded) {
    recorded_.insert(resolved_name(root_, path).value_or(path));
  }
  for (const std::string& copy : glob_files(run_folder_, std::string(kSavedFilePrefix) + "*")) {
    const SavedFile file = SavedFile::decode(read_file(run_folder_ / copy));
    copies_.emplace(file.name, Copy(file));
    if (file.is_key) {
      key_markers_.insert(file.key_marker());
    }
  }
}

std::string FileSaver::save(const std::string& path, bool is_key) {
  const std::lock_guard lock(mutex_);
  const std::optional<std::string> name = resolved_name(root_, path);
  if (!name) {
    return "it is outside the project";
  }
  try {
    save_tree(*name, is_key);
    std::error_code dangling;
    if (fs::is_symlink(root_ / *name) && fs::is_regular_file(root_ / *name, dangling)) {
      if (const auto target = resolved_name(root_, fs::canonical(root_ / *name))) {
        save_tree(*target, false);  // fs.write follows links
      }
    }
    return {};
  } catch (const Error& error) {
    return error.message;
  } catch (const fs::filesystem_error& error) {
    return error_of(error).message;
  }
}

void FileSaver::save_tree(const std::string& name, bool is_key) {
  recorded_.insert(name);
  SavedTree tree;
  try {
    tree.add(root_, name);
    make_private_directory(copy_path(name).parent_path());
    const SavedFile& top = tree.files.at(name);
    if (is_key && top.type == SavedFile::Type::file &&
        key_markers_.insert(top.key_marker()).second) {
      write_file_atomically(run_folder_ / top.key_marker(), name);
    }
    for (auto& [path, file] : tree.files) {
      file.archive = archive_;
      file.is_key = !key_markers_.empty() && key_markers_.contains(file.key_marker());
    }
    if (!top.is_key && top.type != SavedFile::Type::absent) {
      check_total(name, tree.files);
    }
    for (const auto& [path, file] : tree.files) {
      const Copy copy(file);
      if (!copies_.contains(path) || copies_.at(path).digest != copy.digest) {
        write_file_atomically(copy_path(path), file.encode());
        copies_.insert_or_assign(path, copy);
      }
    }
  } catch (const std::exception&) {
    remove_copies(name, {});
    throw;
  }
  remove_copies(name, tree.files);
}

void FileSaver::check_total(const std::string& name, const SavedFiles& files) const {
  std::uintmax_t bytes = 0;
  std::size_t count = files.size();
  for (const auto& [path, file] : files) {
    bytes += file.content.size();
  }
  for (const auto& [path, copy] : copies_) {
    if (!is_under(path, name) && copy.type != SavedFile::Type::absent && copy.key_marker.empty()) {
      bytes += copy.bytes;
      ++count;
    }
  }
  if (bytes > kMostSavedBytes || count > kMostSavedFiles) {
    throw Error(Code::file_too_large, "the run would exceed its limit of 32 MiB or 1,000 files");
  }
}

// A path that is recorded by itself keeps its copy when the directory above it is too large. A key
// keeps it as long as the file exists.
void FileSaver::remove_copies(const std::string& name, const SavedFiles& kept) {
  const auto is_outdated = [&](const std::string& path, const Copy& copy) {
    std::error_code unreadable;
    if (!is_under(path, name) || kept.contains(path) ||
        (!copy.key_marker.empty() && (fs::exists(root_ / path, unreadable) || unreadable))) {
      return false;
    }
    std::string_view owner = path;
    while (!recorded_.contains(std::string(owner))) {
      owner = parent_path(owner);
    }
    return owner == name || !kept.empty();
  };
  for (auto copy = copies_.begin(); copy != copies_.end();) {
    if (is_outdated(copy->first, copy->second)) {
      fs::remove(copy_path(copy->first));
      copy = copies_.erase(copy);
    } else {
      ++copy;
    }
  }
}

fs::path FileSaver::copy_path(const std::string& name) const {
  return run_folder_ / (std::string(kSavedFilePrefix) + to_hex(sha256(name)));
}

std::vector<std::string> FileSaver::forget_removed_keys() {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> names;
  for (const std::string& marker : glob_files(run_folder_, std::string(kKeyMarkerPrefix) + "*")) {
    if (std::ranges::none_of(copies_,
                             [&](const auto& copy) { return copy.second.key_marker == marker; })) {
      names.push_back(read_file(run_folder_ / marker));
      fs::remove(run_folder_ / marker);
    }
  }
  return names;
}

std::vector<std::string> FileSaver::descriptions() {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> names;
  for (const auto& [name, copy] : copies_) {
    if (!copy.key_marker.empty()) {
      names.insert(names.begin(), name + " (generated key)");
    } else if (copy.type == SavedFile::Type::file || copy.type == SavedFile::Type::link) {
      names.push_back(name);
    }
  }
  return names;
}

}  // namespace runbook
