#pragma once
// Takes the baseline when a session pauses or ends, and compares the files with it before the next
// action.

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "engine/files/inputs/call_periods.h"
#include "engine/files/inputs/earlier_checkout.h"
#include "engine/files/inputs/file_baseline.h"
#include "engine/journal/journal.h"
#include "engine/journal/records/file_changes.h"

namespace runbook {

/// Loop thread only. Its functions return notes about what they could not check.
class BaselineKeeper {
 public:
  using Notes = std::vector<std::string>;

  /// The references must outlive it. `run_directory` is empty if the run cannot be resumed.
  BaselineKeeper(Journal& journal, const SecretVault& vault, const ProjectPaths& project,
                 std::filesystem::path run_directory);

  /// Records the changes since the last pause or session. Writes no file. Throws
  /// Error(files_differ) if it cannot compare the files.
  Notes compare(bool is_paused);
  /// Records the edits during the session, and a new baseline.
  Notes take();
  /// Records the baseline of take() or compare() as the present one.
  Notes save();
  void discard() const;
  /// Makes the present time that of the run's last action, in case the session is killed.
  void note_action() const;

  /// Null for a run with mocks, which uses no Git.
  std::shared_ptr<const EarlierCheckout> earlier;
  CallPeriods effects, commands;

 private:
  Checkout open_checkout() const;
  Notes compare_files(const InputHistory& history, const UsedFiles& used, bool is_paused);

  Journal& journal_;
  const SecretVault& vault_;
  const ProjectPaths& project_;
  std::filesystem::path run_directory_;
  Timestamp commands_ended_;  ///< those of earlier sessions; 0 if it is unknown
  Baseline baseline_;
  BaselineRecord record_;  ///< `has_baseline` once that has been taken
};

}  // namespace runbook
