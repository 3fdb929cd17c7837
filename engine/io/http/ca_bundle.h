#pragma once
// The certificates of CURL_CA_BUNDLE and SSL_CERT_FILE, which the curl program reads and libcurl
// does not. libcurl takes one file, so they are joined with the system's bundle in memory.

#include <functional>
#include <string>
#include <vector>

#include "engine/base/fs/file.h"

namespace runbook {

class CaBundle {
 public:
  /// Reads the variables, and warns of each file that is unreadable or has no certificate.
  explicit CaBundle(std::function<void(const std::string&)> warn);

  /// Empty if only the system's certificates apply.
  const std::string& path() const { return path_; }
  /// Warns, and falls back to the system's certificates. Call it if libcurl cannot parse the file.
  void discard();

 private:
  std::string read_variable(const char* name);

  std::function<void(const std::string&)> warn_;
  std::vector<std::string> sources_;  ///< NAME=FILE
  FileDescriptor file_;
  std::string path_;
};

}  // namespace runbook
