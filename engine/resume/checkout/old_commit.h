#pragma once
// Finds finished work that has used a commit from which someone else has moved HEAD.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

struct OldCommit {
  std::string step, commit, head;
  bool is_in_result = true;  ///< otherwise the step has only run git, and `commit` is empty

  /// Returns what is outdated, as a sentence.
  std::string finding() const;
};

/// Returns whether the commits differ only in incidental files, and in the step options of the
/// run's recipes. Returns false if Git cannot compare them, or if no file differs: then the history
/// itself was corrected, as by an amended message.
bool has_only_irrelevant_changes(const RunState& state, const std::filesystem::path& root,
                                 const std::string& old_commit, const std::string& new_commit);

/// Returns HEAD at the start of the latest session; empty if it is unknown.
std::string latest_start_commit(const RunState& state);

/// Returns the first such step that the next session keeps, despite its --rerun and --from.
/// REQUIRES: that session is not recorded yet.
std::optional<OldCommit> find_old_commit(Store& store, const RunState& state,
                                         const RunOptions& options);

/// Returns the kept steps whose commands have opened HEAD at such a commit, without those of
/// outdated_tags(). REQUIRES: as above.
std::vector<OldCommit> find_old_git_uses(Store& store, const RunState& state,
                                         const RunOptions& options);

}  // namespace runbook
