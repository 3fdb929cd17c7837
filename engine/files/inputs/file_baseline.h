#pragma once
// The state of the files that finished work has used. Its hashes are quick to compute, and so could
// reveal a weak password. It is therefore kept in the run's directory, and never in the journal.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "engine/files/git/checkout.h"
#include "engine/files/inputs/used_files.h"

namespace runbook {

struct FileId {
  /// As read_source_version(), or a text that changes with the file. Empty if only its presence
  /// matters.
  std::string content{};
  std::int64_t size = 0;
  std::uint64_t inode = 0;
  std::int64_t change_time = 0;  ///< in nanoseconds
  bool is_settled = false;       ///< a later change gives it another `change_time`
  bool is_tracked = false;
  bool is_secret = false;     ///< see is_secret_file()
  bool is_open = false;       ///< it is untracked, and among find_written_files()
  bool may_be_read = false;   ///< as in FileUse
  std::string link_target{};  ///< see UsedFiles::find_links()
  std::string replaced{};     ///< of a file that a step has written: its earlier content, if known
};

struct Baseline {
  Sequence sequence = 0;
  std::int64_t time = 0;                  ///< in nanoseconds
  std::map<std::string, FileId> files{};  ///< those that exist

  /// Returns null if the file was absent, or had no use.
  const FileId* find(const std::string& name) const;
};

/// Reads only the files whose status differs from `previous`. Throws Error if git fails.
Baseline take_baseline(const UsedFiles& used, const Checkout& checkout, const SecretVault& vault,
                       const std::string& run, const Baseline& previous);

/// Throws Error(file_unwritable).
void save_baseline(const std::filesystem::path& path, const Baseline& baseline);
/// Returns nullopt if the file is missing or damaged, or has another sequence.
std::optional<Baseline> load_baseline(const std::filesystem::path& path, Sequence sequence);

}  // namespace runbook
