#pragma once
// The socket on which a test file serves its mocks to sessions that were started with --mocks.

#include <filesystem>
#include <memory>
#include <string>

#include "engine/base/fs/file.h"
#include "engine/base/json.h"
#include "engine/io/loop.h"

namespace runbook::testing {

/// The address of the socket `mocks` in a state directory, valid while this object lives. It goes
/// through a descriptor of the directory, because a socket's path is limited to 107 bytes.
class MockAddress {
 public:
  explicit MockAddress(const std::filesystem::path& state_folder);
  /// If the directory does not exist, binding and connecting to this path fail.
  std::string path() const;

 private:
  FileDescriptor folder_;
};

/// Each connection carries one request and its response, one line of JSON each. A session that is
/// killed, or waits at a gate, therefore blocks no other session. For the loop's thread only.
class MockServer {
 public:
  /// Waits for the next request; the first call creates the socket. Throws Cancelled, and
  /// Error(file_unwritable) if the socket cannot be created.
  Task<Json> receive(Loop& loop, std::filesystem::path state_folder, CancelPtr cancel);
  /// Responds to the last request. Does nothing if its session is gone. REQUIRES: receive() has
  /// returned a request.
  Task<void> respond(Json response);

 private:
  struct Sockets;
  std::shared_ptr<Sockets> sockets_;
};

}  // namespace runbook::testing
