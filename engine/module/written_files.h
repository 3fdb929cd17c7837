#pragma once
// The run's memory of the paths that fs.write and fs.copy have written. The value of an entry is
// a Timestamp from just before the first such call.

#include <filesystem>
#include <string>
#include <system_error>

#include "engine/base/text/valid_text.h"

namespace runbook {

/// Returns the key for Memory::run. It does not depend on symbolic links or the project's location.
inline std::string written_file_key(const std::filesystem::path& path,
                                    const std::filesystem::path& root) {
  std::error_code failed;
  const std::filesystem::path relative = std::filesystem::relative(path, root, failed);
  const std::filesystem::path name = failed ? path : relative;
  return "fs written " + valid_text((name / "").parent_path().string());
}

}  // namespace runbook
