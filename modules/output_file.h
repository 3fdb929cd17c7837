#pragma once
// The file of the option `stdout_file`. It replaces the file at its path only when it is complete.

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "engine/base/file.h"

namespace runbook::tool {

/// A symbolic link is followed, and a device is written in place. All functions throw
/// Error(stream_failed).
class OutputFile {
 public:
  explicit OutputFile(std::filesystem::path path);
  ~OutputFile();  ///< discards the content unless it was committed
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  void write(std::string_view bytes);
  /// Durably puts the file in place, with the mode and owner of its predecessor. Blocks.
  void commit();

  std::int64_t size() const { return size_; }
  [[noreturn]] void fail(std::string_view reason, std::string hint = {}) const;

 private:
  /// Throws the error in errno unless `has_succeeded`.
  void require(bool has_succeeded) const;
  void create_temporary();

  std::filesystem::path path_;
  std::filesystem::path target_;     ///< `path_` after symbolic links; empty for a device
  std::filesystem::path temporary_;  ///< the name that the file has before its rename
  bool has_name_ = false;
  FileDescriptor file_;
  std::int64_t size_ = 0;
  std::int64_t flushed_ = 0;
};

}  // namespace runbook::tool
