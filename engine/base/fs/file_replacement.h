#pragma once
// Replaces the content of a file. Every local writer uses this, so that the result is that of a
// write in place: the owner, mode, access control list and extended attributes stay. Other hard
// links are the exception, and keep the old content. All functions throw Error(file_unwritable).

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string_view>

#include "engine/base/fs/file.h"

namespace runbook {

struct ReplacementMode {
  std::optional<int> forced{};  ///< default: the mode of the existing file
  int of_new_file = 0600;
};

/// Durably moves the complete file `temporary`, which is open for reading as `content`, to
/// `target` in the same directory. A mount point cannot be renamed over, so it is overwritten.
void replace_file(int content, const std::filesystem::path& temporary,
                  const std::filesystem::path& target, const ReplacementMode& mode);

/// Collects new content privately, and puts it in place when it is complete. A device receives it
/// immediately. A symbolic link is replaced: to follow it, pass link_target(path).
class FileReplacement {
 public:
  enum class Method : std::uint8_t {
    rename,
    rename_unnamed,  ///< a crash while writing leaves no temporary file behind
    in_place,        ///< keeps the inode, and is not atomic
  };

  FileReplacement(std::filesystem::path target, Method method);
  ~FileReplacement();  ///< discards the content unless it was committed
  FileReplacement(const FileReplacement&) = delete;
  FileReplacement& operator=(const FileReplacement&) = delete;

  void write(std::string_view bytes);
  /// Appends all of an open regular file.
  void write_file(int source);
  /// Blocks until the content is durable.
  void commit(const ReplacementMode& mode);

  std::int64_t size() const { return size_; }

 private:
  bool create_in(const std::filesystem::path& directory, bool is_unnamed);

  std::filesystem::path target_;
  std::filesystem::path temporary_;  ///< empty for a device
  bool has_name_ = false;
  bool is_in_place_ = false;
  FileDescriptor file_;
  std::int64_t size_ = 0;
  std::int64_t flushed_ = 0;
};

}  // namespace runbook
