#include "engine/base/fs/temporary_directory.h"

#include <fmt/core.h>

#include <cstdlib>

#include "engine/base/error.h"

namespace runbook {

TemporaryDirectory::TemporaryDirectory(const std::string& prefix) {
  std::error_code missing;
  const std::filesystem::path parent = std::filesystem::temp_directory_path(missing);
  std::string name = (parent / (prefix + "-XXXXXX")).string();
  if (missing || ::mkdtemp(name.data()) == nullptr) {
    refuse(Code::file_unwritable,
           missing ? "TMPDIR is not a directory"
                   : fmt::format("cannot create a directory in {}", parent.string()),
           "set TMPDIR to a writable directory");
  }
  path_ = std::filesystem::absolute(name);
}

TemporaryDirectory::~TemporaryDirectory() {
  std::error_code ignored;  // the system cleans up its temporary files eventually
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace runbook
