#pragma once
// Where tests/real/setup.sh puts what it installs: RUNBOOK_REAL_CACHE, or a folder of the user's.

#include <cstdlib>
#include <filesystem>
#include <string>

namespace runbook::test {

inline std::filesystem::path real_cache() {
  const char* cache = std::getenv("RUNBOOK_REAL_CACHE");
  if (cache != nullptr && *cache != '\0') {
    return cache;
  }
  const char* home = std::getenv("HOME");
  return std::filesystem::path(home == nullptr ? "" : home) / ".cache/runbook-real";
}

/// PATH with its programs before the machine's.
inline std::string path_with_real_programs() {
  const char* path = std::getenv("PATH");
  return (real_cache() / "bin").string() + ":" + (path == nullptr ? "" : path);
}

}  // namespace runbook::test
