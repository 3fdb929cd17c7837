#pragma once
// The writer of a run's secrets.json. Rewriting a large file for each new secret would take
// quadratic time, so additions to a large file go to secrets.json.log, one JSON object per line,
// and are merged into it when the session ends. read_secret_file() (secret.h) reads both.

#include <map>
#include <string>
#include <vector>

#include "engine/base/fs/file.h"

namespace runbook {

/// Returns the content of a secrets.json.
std::string secret_file_text(const std::map<std::string, std::string>& values);
/// Returns the values in the contents of a secrets.json and its log. Errors name `path`.
std::map<std::string, std::string> parse_secret_file(const std::string& text,
                                                     const std::string& log,
                                                     const std::string& path);

/// The suffix of secrets.json.local, which holds the protected values that cannot be encrypted
/// because a shared store has no key. It is never uploaded.
inline constexpr const char* kLocalSecretsSuffix = ".local";
/// Returns the values of a secrets.json and its local file. Fails as read_secret_file() does.
std::map<std::string, std::string> read_both_secret_files(const std::string& path);

class SecretFile {
 public:
  /// Reads the file, and fails as read_secret_file() does. With an empty path the values are kept
  /// in memory only. REQUIRES: no other process writes the file while this object exists.
  explicit SecretFile(std::string path);
  ~SecretFile();
  SecretFile(const SecretFile&) = delete;
  SecretFile& operator=(const SecretFile&) = delete;

  const std::map<std::string, std::string>& values() const { return values_; }
  /// Sets a value in memory.
  void set(const std::string& name, const std::string& value);
  /// Makes all values durable. Throws Error(file_unwritable); the next call tries again.
  void save();
  /// Removes these values durably. Throws Error(file_unwritable).
  void erase(const std::vector<std::string>& names);

 private:
  void append_unsaved();

  const std::string path_;
  std::map<std::string, std::string> values_, unsaved_;
  std::size_t bytes_ = 0;    ///< of the names and values
  bool can_append_ = false;  ///< the last write was ours and succeeded: the log has no torn line
  FileDescriptor log_;
};

}  // namespace runbook
