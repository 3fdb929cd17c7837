#include "engine/files/inputs/file_baseline.h"

#include <fmt/core.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstddef>
#include <limits>
#include <set>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/fs/file.h"
#include "engine/base/json.h"
#include "engine/base/log.h"
#include "engine/files/inputs/exempt_files.h"
#include "engine/files/inputs/source_directories.h"

namespace runbook {
namespace {

class BaselineScan {
 public:
  BaselineScan(const UsedFiles& used, const Checkout& checkout, const SecretVault& vault,
               const std::string& run)
      : root_(used.root()), checkout_(checkout), vault_(vault), run_(run) {}

  FileId identify(const std::string& name, const struct stat& status, const FileUse& use,
                  bool is_tracked, const FileId* known) {
    FileId file{.size = S_ISDIR(status.st_mode) ? 0 : status.st_size,
                .inode = status.st_ino,
                .change_time = change_time(status),
                .is_settled = change_stamp(status).has_value() && !S_ISLNK(status.st_mode),
                .is_tracked = is_tracked,
                .is_secret = known != nullptr && known->is_secret,
                .is_open = !is_tracked && S_ISREG(status.st_mode) && is_open(name),
                .may_be_read = use.may_be_read,
                .replaced = known == nullptr ? "" : known->replaced};
    // A link that a step has read through may now lead to a file that no step has read.
    if (!use.needs_content(is_tracked) && !S_ISLNK(status.st_mode)) {
      return file;
    }
    const std::optional<struct stat> log = write_ahead_log(name, status, use);
    if (log) {
      file.change_time = std::max(file.change_time, change_time(*log));
      file.is_settled = false;  // the log may be removed without a change of the database
    }
    if (S_ISLNK(status.st_mode) && was_read_outside(name, use)) {
      file.change_time = std::max(file.change_time, change_time(followed_status(root_, name)));
    }
    const bool is_same = !log && known != nullptr && known->is_settled && !known->content.empty() &&
                         known->change_time == file.change_time && known->inode == file.inode;
    file.content = is_same ? known->content : read_content(name, status, use);
    if (log) {
      file.content += hash(root_ / (name + kLogSuffix), *log);
    }
    const bool may_be_secret = use.is_opened() || (use.may_be_read && !is_tracked);
    file.is_secret = file.is_secret || (may_be_secret && is_secret_file(vault_, root_ / name));
    return file;
  }

 private:
  static constexpr std::int64_t kSmallFile = std::int64_t{1} << 20;
  static constexpr const char* kLogSuffix = "-wal";

  /// While a SQLite database is open, its latest transactions are only in this file, which is thus
  /// part of its content. SQLite opens it for writing too, so no command is seen to read it.
  std::optional<struct stat> write_ahead_log(const std::string& name, const struct stat& status,
                                             const FileUse& use) const {
    if (!use.is_opened() || !S_ISREG(status.st_mode)) {
      return std::nullopt;
    }
    const struct stat log = used_file_status(root_, name + kLogSuffix);
    return S_ISREG(log.st_mode) && log.st_size > 0 ? std::optional(log) : std::nullopt;
  }

  /// The read of a link's target outside the checkout is recorded under the name of the link.
  bool was_read_outside(const std::string& name, const FileUse& use) const {
    return use.is_read && leads_out_of_checkout(root_, name);
  }

  std::string read_content(const std::string& name, const struct stat& status, const FileUse& use) {
    if (S_ISLNK(status.st_mode)) {
      std::error_code absent;
      const std::filesystem::path target = std::filesystem::canonical(root_ / name, absent);
      const bool is_followed = (!use.inputs.empty() || was_read_outside(name, use)) &&
                               std::filesystem::is_regular_file(target, absent);
      return read_source_version(root_ / name) +
             (is_followed ? hash(target, used_file_status(root_, target)) : "");
    }
    if (!S_ISREG(status.st_mode)) {
      return S_ISDIR(status.st_mode) ? "directory" : "special";
    }
    // For a file that nothing has opened, Git's word and the size suffice.
    if (!use.is_opened() && !checkout_.tracked().unmodified_id(name).empty()) {
      return checkout_.version_of(name);
    }
    return hash(root_ / name, status);
  }

  /// Beyond the budget, every change of a large file's status counts.
  std::string hash(const std::filesystem::path& path, const struct stat& status) {
    if (status.st_size <= kSmallFile || status.st_size <= budget_) {
      budget_ -= status.st_size;
      if (std::string version = read_source_version(path); !version.empty()) {
        return version;
      }
    }
    return fmt::format("changed at {}", change_time(status));
  }

  bool is_open(const std::string& name) {
    if (!written_) {
      written_ = find_written_files(run_);
      std::error_code absent;
      canonical_root_ = std::filesystem::canonical(root_, absent);
    }
    return written_->contains((canonical_root_ / name).lexically_normal().native());
  }

  const std::filesystem::path& root_;
  const Checkout& checkout_;
  const SecretVault& vault_;
  const std::string& run_;
  std::int64_t budget_ = 512 * kSmallFile;
  std::optional<std::set<std::string>> written_;
  std::filesystem::path canonical_root_;
};

}  // namespace

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(FileId, content, size, inode, change_time,
                                                is_settled, is_tracked, is_secret, is_open,
                                                may_be_read, link_target, replaced)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Baseline, sequence, time, files)

const FileId* Baseline::find(const std::string& name) const {
  const auto found = files.find(name);
  return found == files.end() ? nullptr : &found->second;
}

Baseline take_baseline(const UsedFiles& used, const Checkout& checkout, const SecretVault& vault,
                       const std::string& run, const Baseline& previous) {
  Baseline baseline{.time = SystemClock().now() * kNanosecondsPerMillisecond};
  const std::map<std::string, std::string> links = used.find_links(checkout.tracked());
  std::set<std::string> names = used.find(checkout.tracked());
  for (const auto& link : links) {
    names.insert(link.first);
  }
  std::set<std::string> once_tracked;  // Git can no longer read the checkout
  for (const auto& [name, file] : previous.files) {
    if (file.is_tracked && checkout.tracked().empty()) {
      names.insert(name);
      once_tracked.insert(name);
    }
  }
  BaselineScan scan(used, checkout, vault, run);
  for (const std::string& name : names) {
    const bool is_tracked = checkout.tracked().contains(name) || once_tracked.contains(name);
    const auto link = links.find(name);
    FileUse use = used.use_of(name, is_tracked);
    use.is_read = use.is_read || link != links.end();
    const struct stat status = used_file_status(used.root(), name);
    if (status.st_mode != 0 && use.is_used()) {
      FileId file = scan.identify(name, status, use, is_tracked, previous.find(name));
      file.link_target = link == links.end() ? "" : link->second;
      baseline.files.emplace_hint(baseline.files.end(), name, std::move(file));
    }
  }
  return baseline;
}

// CBOR keeps all digits of the times.
void save_baseline(const std::filesystem::path& path, const Baseline& baseline) {
  std::string bytes;
  Json::to_cbor(Json(baseline), bytes);
  make_private_directory(path.parent_path());
  write_file_atomically(path, bytes);
}

std::optional<Baseline> load_baseline(const std::filesystem::path& path, Sequence sequence) {
  try {
    const std::string bytes = read_file(path, std::numeric_limits<std::uint32_t>::max());
    auto baseline = Json::from_cbor(bytes).get<Baseline>();
    if (baseline.sequence == sequence) {
      return baseline;
    }
  } catch (const Error& error) {  // the comparison then uses the times of the files
    log_debug(error.message);
  } catch (const Json::exception& damage) {
    log_debug(damage.what());
  }
  return std::nullopt;
}

}  // namespace runbook
