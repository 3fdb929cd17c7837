#pragma once
// Compares the files that finished work has used with their earlier state, and records each
// difference. engine/journal/records/file_changes.h derives the outdated steps from those records.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/files/inputs/earlier_checkout.h"
#include "engine/files/inputs/file_baseline.h"
#include "engine/journal/journal.h"
#include "engine/journal/records/file_changes.h"

namespace runbook {

/// Stands for an earlier content that is not known. No file has it.
inline constexpr const char* kUnknownContent = "unknown";

/// Use one for a single check. All arguments must outlive it. Its functions throw Error if git
/// fails.
class FileComparison {
 public:
  FileComparison(Journal& journal, const SecretVault& vault, const InputHistory& history,
                 const UsedFiles& used, const Checkout& checkout);

  /// `is_exact`: `before` is what the run has left, and not an estimate.
  void compare(const Baseline& before, const Baseline& present, bool is_exact);
  /// Records the files that have changed since `previous` at a time that `is_own` rejects.
  void compare_session(const Baseline& previous, const Baseline& present,
                       const SourceVersions& committed,
                       const std::function<bool(const std::string&, const FileId&)>& is_own);
  /// For another checkout: compares the files that Git tracks, and those in `record`. `committed`
  /// is null if the earlier commit cannot be listed.
  void compare_checkouts(const BaselineRecord& record, const EarlierCheckout& earlier,
                         const SourceVersions* committed, bool is_exact);
  /// Returns BaselineRecord::modified.
  std::map<std::string, std::string> modified_files(const Baseline& present);

 private:
  /// The versions are fingerprints, and are empty for an absent file.
  struct NewVersion {
    std::string before{}, present{};
    bool is_exact = false;  ///< every step since the latest recorded version has seen `before`
    Sequence since = 0;     ///< steps have seen `present` from this event; 0: from now
  };

  void compare_file(const std::string& name, const FileId* old, const FileId* now,
                    const Baseline& before, bool is_exact);
  void compare_tracked(const std::string& name, const std::string* modified,
                       const SourceVersions& committed, bool is_exact);
  bool is_exempt(const std::string& name, const FileId* old, const FileId* now,
                 Sequence since) const;
  bool is_ignored(const std::string& name);
  bool counts_as_new(const std::string& name, const Baseline& before);
  FileChange describe(const std::string& name, bool is_tracked) const;
  bool needs_record(const std::string& name, FileChange change);
  void record(const std::string& name, FileChange change, const NewVersion& next);
  std::string fingerprint(const std::string& content) const;

  Journal& journal_;
  const RunState& state_;
  const SecretVault& vault_;
  const UsedFiles& used_;
  const Checkout& checkout_;
  FileUsers users_;
  CommandReads all_reads_;
  std::optional<std::set<std::string>> unignored_;  ///< with the directories above them
  std::size_t recorded_ = 0;
  std::set<const StepState*> outdated_;
};

}  // namespace runbook
