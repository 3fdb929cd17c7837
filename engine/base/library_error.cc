#include "engine/base/library_error.h"

#include <fmt/format.h>

#include <filesystem>

namespace runbook {

Error error_of(const std::exception& thrown) {
  if (const auto* file = dynamic_cast<const std::filesystem::filesystem_error*>(&thrown)) {
    const std::string path = file->path1().string();
    return Error(Code::file_unreadable,
                 fmt::format("{}: {}", path.empty() ? "the current directory" : path,
                             file->code().message()));
  }
  return Error(Code::internal, thrown.what());
}

}  // namespace runbook
