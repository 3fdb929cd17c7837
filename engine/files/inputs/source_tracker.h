#pragma once
// Finds the files that have changed since the commands of finished steps read them. Nothing is
// hashed when it is read: a session that leaves its run unfinished records its commit and the
// modified sources, and the next session compares the checkout with that snapshot.

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine/files/inputs/used_sources.h"
#include "engine/journal/journal.h"
#include "engine/journal/records/input_changes.h"

namespace runbook {

struct FileBaseline;

/// Loop thread only. If git fails, the files are compared by their times.
class SourceTracker {
 public:
  using Notes = std::vector<std::string>;

  /// `journal` and `vault` must outlive this.
  SourceTracker(Journal& journal, const SecretVault& vault, std::filesystem::path root);

  /// Call it when a command has read a file. Records the commit, in case the session is killed.
  void begin();
  /// Records the changes since the snapshot, and a new snapshot. `idle_since` is as in
  /// InputTracker.
  Notes compare(Timestamp idle_since);
  /// Records a snapshot, after steps have acted. Does nothing before begin() or compare().
  Notes record();

  std::shared_ptr<const FileBaseline> baseline;  ///< never null
  /// The changes that Git could not confirm. They cause a warning instead of a stop.
  std::vector<InputChange> unconfirmed;

 private:
  class Comparison;

  SourceSnapshot take_snapshot(const Checkout& checkout, const UsedSources& used, bool has_acted);
  /// A modified file may contain a password that the run does not know as a secret.
  const std::string& fingerprint(const std::string& version);

  Journal& journal_;
  const SecretVault& vault_;
  std::filesystem::path root_;
  std::int64_t acting_since_;  ///< in nanoseconds
  bool has_begun_ = false;
  std::map<std::string, std::string> fingerprints_;
};

/// Returns the note that these steps keep their work.
std::string kept_work_note(const InputChange& change, const std::string& reason);

}  // namespace runbook
