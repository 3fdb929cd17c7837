#include "engine/base/library_error.h"

#include <fmt/format.h>

#include <filesystem>
#include <new>

namespace runbook {

Error error_of(const std::exception& thrown) {
  if (const auto* file = dynamic_cast<const std::filesystem::filesystem_error*>(&thrown)) {
    const std::string path = file->path1().string();
    return Error(Code::file_unreadable,
                 fmt::format("{}: {}", path.empty() ? "the current directory" : path,
                             file->code().message()));
  }
  if (dynamic_cast<const std::bad_alloc*>(&thrown) != nullptr) {
    return {
        Code::internal, "runbook ran out of memory",
        "process large data with an external program, or allow more memory; see docs/limits.md"};
  }
  return Error(Code::internal, thrown.what());
}

}  // namespace runbook
