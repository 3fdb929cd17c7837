#include "engine/base/fs/memory_file.h"

#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "engine/base/error.h"

namespace runbook {

FileDescriptor memory_file(std::string_view content) {
  FileDescriptor file(::memfd_create("runbook", MFD_CLOEXEC));
  if (!file.valid() || ::pwrite(file.get(), content.data(), content.size(), 0) !=
                           static_cast<ssize_t>(content.size())) {
    throw Error(Code::file_unwritable,
                std::string("cannot create a memory file: ") + std::strerror(errno));
  }
  return file;
}

std::string descriptor_path(const FileDescriptor& file) {
  return "/proc/self/fd/" + std::to_string(file.get());
}

}  // namespace runbook
