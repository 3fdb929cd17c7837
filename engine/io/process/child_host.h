#pragma once
// The resources that all child processes of an engine share.

#include <cstddef>
#include <memory>
#include <vector>

#include "engine/base/fs/file.h"

namespace runbook {

class Loop;
class Reaper;

/// Must outlive the children. Its constructor restores the default action of SIGCHLD.
struct ChildHost {
  static constexpr std::size_t kBufferBytes = std::size_t{64} << 10;

  ChildHost(Loop& the_loop, Reaper* the_reaper);
  /// Returns a buffer of kBufferBytes, to be given back when it is no longer used.
  std::unique_ptr<char[]> take_buffer();
  void give_back(std::unique_ptr<char[]> buffer);  ///< frees it if enough are spare

  Loop& loop;
  Reaper* reaper;       ///< may be null
  FileDescriptor null;  ///< /dev/null, the stdin of most children
  std::vector<std::unique_ptr<char[]>> free_buffers;
};

}  // namespace runbook
