#pragma once
// A file that a person names on the command line. It is read once, since it may be a pipe.

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace runbook {

class GivenFile {
 public:
  /// Names a file; "-" is standard input. Nothing is read yet.
  GivenFile(std::filesystem::path path) : path_(std::move(path)) {}

  /// Returns the content, which is read when this one or a copy is first asked for it. Throws
  /// Error(file_not_found | file_unreadable | file_too_large).
  const std::string& bytes() const;
  /// Returns how messages name it.
  std::string name() const { return is_input() ? "standard input" : path_.string(); }
  /// Returns it as it is typed behind -P.
  std::string argument() const { return path_.string(); }
  /// Returns ".yaml", in lower case; "" if the name has no ending.
  std::string ending() const;
  /// Returns whether a later command can read it under this name: it is a regular file, and not a
  /// descriptor of this process.
  bool is_repeatable() const;

 private:
  bool is_input() const { return path_ == "-"; }

  std::filesystem::path path_;
  std::shared_ptr<std::optional<std::string>> bytes_ =
      std::make_shared<std::optional<std::string>>();
};

}  // namespace runbook
