#pragma once
// Opens a URL that contains a token. Other users can read command lines, so the browser gets a
// private file that redirects to the URL.

#include <string>

#include "engine/base/fs/file.h"

namespace runbook {

class Browser {
 public:
  /// Starts a detached process that waits for the URL. `runbook demo` does so before it adopts its
  /// descendants, so that it does not stop the browser. Throws Error(spawn_failed).
  Browser();
  /// Does not wait. If there is no browser, prints a note on stderr.
  void open(const std::string& url);
  /// Returns a path to which a child process can write the URL instead.
  std::string pipe_path() const;

 private:
  FileDescriptor pipe_;
};

}  // namespace runbook
