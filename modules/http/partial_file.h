#pragma once
// The unfinished file of a download, `.NAME.runbook-part` beside its destination, and the record of
// where its data came from, `.NAME.runbook-source`. Both are private. Call the functions that do
// I/O on the blocking pool. They throw Error(file_unwritable).

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/sha256_stream.h"
#include "engine/module/module.h"

namespace runbook::http {

/// Identifies the version of a remote file. It contains hashes instead of URLs.
struct RemoteVersion {
  std::string request;     ///< data is reused only by a download with the same value
  std::string location;    ///< the path that the redirects led to
  std::string validator;   ///< for If-Range; may be empty
  std::uint64_t size = 0;  ///< 0 if it is unknown
  bool is_resumable = false;
};

/// Returns the file that a download to `path` replaces: symbolic links are followed. Rejects
/// anything that exists and is not a regular file.
std::filesystem::path download_destination(const std::filesystem::path& path);

class PartialFile {
 public:
  explicit PartialFile(std::filesystem::path destination);
  ~PartialFile();  ///< removes the files, unless a later download can continue them
  PartialFile(const PartialFile&) = delete;
  PartialFile& operator=(const PartialFile&) = delete;

  /// Opens and locks the file. Returns false if another download holds the lock.
  bool try_lock();
  /// Keeps and hashes the existing data if it belongs to this request, and otherwise discards it.
  /// Call it on the loop.
  Task<void> load(Call& call, std::string request);

  /// Discards the data, and records the version that will be appended.
  void restart(RemoteVersion version);
  /// Throws if the file system has no room for `bytes` more.
  void require_space(std::uint64_t bytes) const;
  /// Discards all data if it fails, so that a full disk does not stay full.
  void append(std::string_view bytes);
  /// Makes the data durable and renames it to the destination.
  void commit(std::optional<int> mode);

  std::uint64_t size() const { return size_; }
  std::string sha256() const { return hash_.hex(); }
  const RemoteVersion& version() const { return version_; }

 private:
  void read_version(const std::string& request);

  std::filesystem::path destination_;
  std::filesystem::path path_;
  std::filesystem::path record_path_;
  FileDescriptor file_;  ///< valid while the lock is held
  RemoteVersion version_;
  std::uint64_t size_ = 0;
  Sha256Stream hash_;
};

}  // namespace runbook::http
