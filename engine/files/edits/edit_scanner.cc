#include "engine/files/edits/edit_scanner.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cstddef>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/base/clock.h"
#include "engine/base/fs/file.h"
#include "engine/base/path.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostUnwatchedFiles = 200;
constexpr std::size_t kMostOutputFiles = 1'000;
/// Build outputs must not use up the space that the run has for edits of tracked files.
constexpr std::size_t kMostNewFileBytes = std::size_t{8} << 20U;

int count_missing_parents(const fs::path& root, std::string_view name) {
  int count = 0;
  for (name = parent_path(name); link_status(root, std::string(name)).st_mode == 0 && !name.empty();
       name = parent_path(name)) {
    ++count;
  }
  return count;
}

/// Works like link_status(), but resolves the directory of consecutive names only once.
class NeighborStatus {
 public:
  explicit NeighborStatus(fs::path root) : root_(std::move(root)) {}

  struct stat status_of(const std::string& name) {
    if (const std::string_view parent = parent_path(name); parent != parent_) {
      parent_ = parent;
      directory_ = FileDescriptor(
          ::open((root_.native() + "/" + parent_).c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
    }
    struct stat status {};
    const char* entry = &name[name.rfind('/') + 1];
    return ::fstatat(directory_.get(), entry, &status, AT_SYMLINK_NOFOLLOW) == 0
               ? status
               : link_status(root_, name);
  }

 private:
  fs::path root_;
  std::string parent_ = "/";  ///< no name has this parent
  FileDescriptor directory_;
};

/// A path with everything below it.
struct OutputListing {
  /// Returns false if it exceeds a limit.
  bool add(const fs::path& root, const std::string& name) {
    const struct stat status = link_status(root, name);
    names.push_back(name);
    bytes += S_ISREG(status.st_mode) ? static_cast<std::uint64_t>(status.st_size) : 0;
    if (names.size() > kMostOutputFiles || bytes > kMostEditedFileBytes) {
      return false;
    }
    if (!S_ISDIR(status.st_mode)) {
      return true;
    }
    std::error_code failed;
    for (fs::directory_iterator next(root / name, failed), end; !failed && next != end;
         next.increment(failed)) {
      const std::string entry = next->path().filename();
      if (entry != ".git" && entry != ".runbook" && !add(root, join_path(name, entry))) {
        return false;
      }
    }
    return true;
  }

  std::vector<std::string> names;
  std::uint64_t bytes = 0;
};

}  // namespace

EditScanner::EditScanner(fs::path root, const TrackedFiles& tracked, const SavedEdits& saved,
                         const std::set<std::uint32_t>& kept)
    : root_(std::move(root)), created_(SystemClock().now()) {
  if (tracked.files().size() > kMostUnwatchedFiles) {
    watch_.emplace(root_, tracked.directories());
  }
  NeighborStatus neighbors(root_);
  for (const auto& file : tracked.files()) {
    add_tracked(tracked, file, neighbors.status_of(file.first));
  }
  for (const auto& [name, history] : saved.histories()) {
    add_edited(name, history, kept);
  }
}

void EditScanner::add_tracked(const TrackedFiles& tracked, const GitIndex::Files::value_type& file,
                              const struct stat& status) {
  const std::string& name = file.first;
  FileVersion version{SavedFile::Type::file, static_cast<int>(status.st_mode & 0777),
                      file.second.id};
  if (!S_ISREG(status.st_mode) || !tracked.is_unmodified(file, status)) {
    version = read_snapshot(root_ / name).version;
  }
  files_.emplace_hint(files_.end(), name, Known{version, std::move(version), change_stamp(status)});
}

void EditScanner::add_edited(const std::string& name, const EditHistory& history,
                             const std::set<std::uint32_t>& kept) {
  const FileVersion present = read_snapshot(root_ / name).version;
  Known known{present, present};
  for (const FileEdit* edit : history.edits) {
    if (edit->result.version == present) {
      known = {edit->origin, edit->origin};
    }
  }
  const FileEdit* restored = history.latest_of(kept).edit;
  if (restored != nullptr && restored->origin == known.origin) {
    known.version = restored->result.version;
  }
  known.is_missing = present == FileVersion();
  files_[name] = known;
  polled_.insert(name);
}

/// Returns false if the path exceeds a limit.
bool EditScanner::poll_output(const std::string& name) {
  OutputListing listing;
  if (!listing.add(root_, name)) {
    return false;
  }
  std::erase_if(listing.names, [this](const std::string& file) { return files_.contains(file); });
  if (polled_.size() + listing.names.size() > kMostOutputFiles) {
    return false;
  }
  for (const std::string& file : listing.names) {
    files_.try_emplace(file);
    polled_.insert(file);
  }
  return true;
}

bool EditScanner::add_new_files(const std::vector<std::string>& names) {
  std::vector<std::string> added;
  for (const std::string& name : names) {
    if (files_.contains(name)) {
      continue;
    }
    const struct stat status = link_status(root_, name);
    const std::int64_t changed = change_time(status) / kNanosecondsPerMillisecond;
    const bool is_file = S_ISREG(status.st_mode) || S_ISLNK(status.st_mode);
    if (is_file && changed + kTimestampGranularityMs >= created_) {
      added.push_back(name);
    }
  }
  if (polled_.size() + added.size() > kMostOutputFiles) {
    return false;
  }
  for (const std::string& name : added) {
    if (!has_seen_deletion_) {
      new_file_bytes_.try_emplace(name);
    }
    files_.try_emplace(name);
    polled_.insert(name);
  }
  return true;
}

std::vector<FileEdit> EditScanner::scan() {
  std::erase_if(outputs_, [this](const std::string& name) { return !poll_output(name); });
  std::optional<std::set<std::string>> changes = watch_ ? watch_->take_changes() : std::nullopt;
  std::vector<FileEdit> edits;
  if (!changes) {
    may_have_new_files_ = true;
    for (auto& [name, known] : files_) {
      check(name, known, edits);
    }
    return edits;
  }
  changes->insert(polled_.begin(), polled_.end());
  for (const std::string& name : *changes) {
    if (const auto file = files_.find(name); file != files_.end()) {
      check(name, file->second, edits);
    } else {
      may_have_new_files_ = true;
    }
  }
  return edits;
}

/// Drops the content of a new file that exceeds the limit. A resume then warns of it.
void EditScanner::limit_new_file(const std::string& name, FileSnapshot& file) {
  const auto saved = new_file_bytes_.find(name);
  if (saved == new_file_bytes_.end() || !file.content) {
    return;
  }
  all_new_file_bytes_ -= std::exchange(saved->second, 0);
  if (all_new_file_bytes_ + file.content->size() > kMostNewFileBytes) {
    file.content.reset();
    return;
  }
  saved->second = file.content->size();
  all_new_file_bytes_ += saved->second;
}

void EditScanner::check(const std::string& name, Known& known, std::vector<FileEdit>& edits) {
  if (!update_stamp(known.stamp, link_status(root_, name))) {
    return;
  }
  FileSnapshot present = read_snapshot(root_ / name);
  known.is_missing &= present.version == FileVersion();
  if (present.version != known.version) {
    known.version = present.version;
    limit_new_file(name, present);
    has_seen_deletion_ |= present.version == FileVersion() && known.origin != FileVersion();
    edits.push_back({name, known.origin, std::move(present), count_missing_parents(root_, name)});
    edits.back().was_missing = known.is_missing;
  }
}

}  // namespace runbook
