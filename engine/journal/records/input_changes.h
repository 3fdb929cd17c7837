#pragma once
// The changes that make finished steps outdated: of their files, their code and their values.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "engine/journal/records/input_records.h"

namespace runbook {

/// A step's result or tag names a commit from which someone else has moved HEAD.
struct OldCommitWork {
  Sequence found = 0;
  std::string fact{};     ///< follows the step's name; empty once it is no longer true
  bool is_asked = false;  ///< the latest session stops for it; otherwise it is only a warning
  std::vector<std::string> tags{};
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(OldCommitWork, found, fact, is_asked, tags)

namespace records {

/// The key is "result", "tag" or "git".
inline constexpr ScopedRecord<OldCommitWork> kOldCommitWork{"later sources", "old commit "};
/// Of a finished step: the event at which a resume found another function for it, and its hash.
inline constexpr ScopedRecord<std::pair<Sequence, std::int64_t>> kEditedCode{"later sources",
                                                                             "edited code"};

}  // namespace records

struct InputChange {
  enum class Cause : std::uint8_t {
    declared,
    setup,
    read,
    listed,
    unobserved,  ///< the steps may have read any file
    written,
    approved,
    code,
    value,
    commit
  };

  Cause cause = Cause::declared;
  std::string file{};           ///< of a value: one of EditedValues::names; of a commit: the fact
  InputHistory::Steps steps{};  ///< in their order; never empty
  bool is_allowed = false;      ///< as in EditedValues; a resume does not ask about it
  bool is_new = false;          ///< the file did not exist when the steps listed its directory
  bool is_deleted = false;      ///< `file` no longer exists
  std::string problem{};        ///< why the reads of the first step were not observed

  /// Returns `app.conf has changed since it was read while "configure" ran`.
  std::string text() const;
};

/// Returns the changes that have outdated steps, the declared inputs first.
std::vector<InputChange> input_changes(const RunState& state, const InputHistory& history);
/// Returns the texts of the first few changes, and the number of the others.
std::string changes_text(const std::vector<InputChange>& changes);

}  // namespace runbook
