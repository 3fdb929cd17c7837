#pragma once
// Summarizes a file or directory, so that two working directories can be compared. It reads the
// disk: call it on the blocking pool, or before the loop runs.

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {
class SecretVault;
}

namespace runbook {

struct FileState {
  std::string type;  ///< "absent", "file", "directory", "link" or "other"
  /// Covers content, the owner's execute bit, link targets and the names in a directory, except
  /// `.git` and `.runbook`. Of a file over 16 MiB it covers the size and the first and last MiB. Of
  /// a directory it covers the first 2,000 entries, and only their sizes after 32 MiB were read.
  std::string digest;

  bool operator==(const FileState&) const = default;
};

/// Throws no Error: what cannot be read has a digest of its own.
FileState read_file_state(const std::filesystem::path& path);

/// A declared input `DIR/*.{a,b}`: the files in DIR that have one of these extensions, including
/// hidden ones. With `**` between DIR and the name, it also covers those in subdirectories.
struct InputPattern {
  std::filesystem::path directory{};
  std::vector<std::string> extensions{};  ///< with their dots
  bool is_recursive = false;

  /// `name` is relative to the directory.
  bool covers(std::string_view name) const;
};
std::optional<InputPattern> parse_input_pattern(const std::filesystem::path& path);
/// Returns the directory of such a pattern, and any other name unchanged.
std::string input_path(std::string_view name);

/// Returns the state as the journal has it. With a vault the hash is SecretVault::fingerprint() of
/// the digest, so that the file is no easier to guess than a secret in it.
Json file_record(const FileState& state, const SecretVault* vault);
/// Returns whether file_record() has made `record` of this state, with or without the vault.
bool matches_file_record(const FileState& state, const Json& record, const SecretVault& vault);

}  // namespace runbook
