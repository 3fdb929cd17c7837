#pragma once
// A private directory in TMPDIR that is removed with the object.

#include <filesystem>
#include <string>

namespace runbook {

class TemporaryDirectory {
 public:
  /// Creates TMPDIR/PREFIX-XXXXXX. Throws Error(file_unwritable).
  explicit TemporaryDirectory(const std::string& prefix);
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;

  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

}  // namespace runbook
