#pragma once
// The changed sources on which finished steps may depend. inotify does not name a reader, so an
// editor may have made a step's listing, or the only read of a file. They only cause a warning.

#include <string>
#include <vector>

#include "engine/journal/records/input_changes.h"
#include "engine/journal/records/record.h"

namespace runbook {
namespace records {

/// Of a changed source that only unfinished steps had read: the directory that lists it.
inline constexpr RunRecord<std::string> kPossiblyListed{"later sources", "possibly listed "};
/// Applies while there are possible_changes().
inline constexpr RunRecord<std::string> kListingWarning{"later sources", "listing warning"};
/// Why the latest resume could not use Git; empty if it could.
inline constexpr RunRecord<std::string> kGitWarning{"later sources", "unusable git"};

}  // namespace records

/// Returns the steps that may have listed the file in `directory`, and that FileReaders omits.
InputChange find_possible_users(const FileReaders& readers, const std::string& file,
                                const ObservedChange& change, const std::string& directory);
/// Returns such steps that have not seen the latest version. input_changes() omits them.
std::vector<InputChange> possible_changes(const RunState& state);
/// Returns `app.conf has changed, and "build" may depend on it`, and the reason for the doubt.
/// REQUIRES: there are changes.
std::string possible_changes_text(const std::vector<InputChange>& changes);

}  // namespace runbook
