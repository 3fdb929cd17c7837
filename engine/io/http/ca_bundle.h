#pragma once
// The certificates of CURL_CA_BUNDLE and SSL_CERT_FILE, which the curl program reads and libcurl
// does not. libcurl takes one file, so they are joined with the system's bundle in memory.

#include <string>
#include <vector>

#include "engine/base/fs/file.h"

namespace runbook {

class CaBundle {
 public:
  /// Reads the variables. Ignores a file that is unreadable or has no certificate.
  CaBundle();

  /// Empty if only the system's certificates apply.
  const std::string& path() const { return path_; }
  /// Says which files were ignored and why, as text to append to a TLS error. Empty if none were.
  const std::string& ignored() const { return ignored_; }
  /// The files in path(), each as NAME=FILE.
  const std::vector<std::string>& sources() const { return sources_; }

 private:
  std::string read_variable(const char* name);

  std::string ignored_;
  std::vector<std::string> sources_;
  FileDescriptor file_;
  std::string path_;
};

}  // namespace runbook
