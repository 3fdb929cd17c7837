#pragma once
// What a tested run says to its test, and hears from it: one JSON text a line, over a socket.

#include <filesystem>
#include <string>

#include "engine/base/fs/file.h"
#include "engine/base/json.h"

namespace runbook::testing {

/// The run's side of that socket. Both functions wait, and the whole run with them; they throw
/// Error(internal) once the test is gone.
class Link {
 public:
  /// Connects to the test. Throws Error(internal) if it is gone, or the path has over 107 bytes.
  explicit Link(const std::filesystem::path& socket);
  /// Sends a message.
  void say(const Json& message);
  /// Returns the next message of the test.
  Json hear();

 private:
  FileDescriptor socket_;
  std::string heard_;  ///< what came after the last line
};

}  // namespace runbook::testing
