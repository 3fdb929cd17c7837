#pragma once
// Finds out which commands a script had finished when it failed.

#include <filesystem>
#include <string>
#include <vector>

namespace runbook::command {

/// Bash writes the commands into a file that exists only as long as this object.
class ScriptProgress {
 public:
  /// Creates the file in `folder`. Throws Error(file_unwritable).
  explicit ScriptProgress(const std::filesystem::path& folder);
  ~ScriptProgress();
  ScriptProgress(const ScriptProgress&) = delete;
  ScriptProgress& operator=(const ScriptProgress&) = delete;

  /// Returns the code that must precede the script, on its first line.
  std::string trap() const;
  /// Returns the names of the first commands that have succeeded, and "..." if the record is
  /// incomplete.
  std::vector<std::string> finished_commands() const;

 private:
  std::filesystem::path path_;
};

}  // namespace runbook::command
