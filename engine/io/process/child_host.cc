#include "engine/io/process/child_host.h"

#include <fcntl.h>
#include <signal.h>

#include <utility>

namespace runbook {

namespace {

constexpr std::size_t kSpareBuffers = 128;

}  // namespace

ChildHost::ChildHost(Loop& the_loop, Reaper* the_reaper)
    : loop(the_loop), reaper(the_reaper), null(open("/dev/null", O_RDWR | O_CLOEXEC)) {
  signal(SIGCHLD, SIG_DFL);  // a parent may have left it ignored, which loses every exit status
}

std::unique_ptr<char[]> ChildHost::take_buffer() {
  if (free_buffers.empty()) {
    return std::make_unique_for_overwrite<char[]>(kBufferBytes);
  }
  std::unique_ptr<char[]> buffer = std::move(free_buffers.back());
  free_buffers.pop_back();
  return buffer;
}

void ChildHost::give_back(std::unique_ptr<char[]> buffer) {
  if (free_buffers.size() < kSpareBuffers) {
    free_buffers.push_back(std::move(buffer));
  }
}

}  // namespace runbook
