#pragma once
// Reads a file only to examine it before a tool does.

#include <filesystem>
#include <string>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"

namespace runbook {

/// Returns an empty string for anything but a readable regular file. The tool reports that.
inline std::string input_text(const std::filesystem::path& file) {
  std::error_code absent;
  try {
    return std::filesystem::is_regular_file(file, absent) ? read_file(file) : std::string();
  } catch (const Error&) {
    return {};
  }
}

}  // namespace runbook
