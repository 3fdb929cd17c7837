#include "engine/io/process/child_streams.h"

#include <errno.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>

#include "engine/io/process/program.h"

namespace runbook {

Pipe make_pipe(const std::string& program) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) {
    throw_spawn_failed(program, "cannot create a pipe", errno);
  }
  Pipe pipe{FileDescriptor(ends[0]), FileDescriptor(ends[1])};
  const std::string path = fmt::format("/proc/self/fd/{}", ends[1]);
  FileDescriptor both(open(path.c_str(), O_RDWR | O_CLOEXEC));
  if (both.valid()) {
    pipe.write_end = std::move(both);
  }
  return pipe;
}

FileDescriptor make_input(const std::string& program, std::string_view input) {
  FileDescriptor file(memfd_create("input", MFD_CLOEXEC));
  if (!file.valid()) {
    throw_spawn_failed(program, "cannot create an in-memory file for its standard input", errno);
  }
  while (!input.empty()) {
    const ssize_t count = write(file.get(), input.data(), input.size());
    if (count < 0 && errno != EINTR) {
      throw_spawn_failed(program, "not enough memory for its standard input", errno);
    }
    input.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
  lseek(file.get(), 0, SEEK_SET);
  return file;
}

}  // namespace runbook
