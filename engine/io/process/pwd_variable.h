#pragma once
// A shell sets PWD when it changes the directory, and programs such as make rely on that.

#include <filesystem>
#include <string>

namespace runbook {

/// Returns the value of PWD for a child that starts in this absolute directory.
inline std::string pwd_variable(const std::filesystem::path& directory) {
  return (directory / "").lexically_normal().parent_path().string();
}

}  // namespace runbook
