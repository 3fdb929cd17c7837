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
  /// Warns of the malformed files, and omits them. Call it with a path() that libcurl has rejected.
  void discard_malformed(const std::string& rejected);

 private:
  struct Source {
    std::string name;  ///< NAME=FILE
    std::string certificates;
  };

  void read_variable(const char* name);
  void join_sources();

  std::function<void(const std::string&)> warn_;
  std::vector<Source> sources_;
  std::vector<FileDescriptor> files_;  ///< concurrent requests may still open an earlier one
  std::string path_;
};

}  // namespace runbook
