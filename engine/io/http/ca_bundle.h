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
  /// Omits the malformed files. Call it with a path() that libcurl has rejected.
  void discard_malformed(const std::string& rejected);

 private:
  struct Source {
    std::string name;  ///< NAME=FILE
    std::string certificates;
  };

  void read_variable(const char* name);
  void join_sources();

  std::string ignored_;
  std::vector<Source> sources_;
  std::vector<FileDescriptor> files_;  ///< concurrent requests may still open an earlier one
  std::string path_;
};

}  // namespace runbook
