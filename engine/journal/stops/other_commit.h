#pragma once
// The record that `run --continue` was called for one commit, and resumed the run of another.

#include <optional>
#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

struct OtherCommit {
  std::string started;    ///< the commit at which the run started
  std::string requested;  ///< the commit of the command's checkout
  bool operator==(const OtherCommit&) const = default;

  /// Returns the warning as one line.
  std::string text() const;
  /// Returns the warning as an entry of `warnings` in JSON output.
  OrderedJson warning_json() const;
};

/// Returns the event that records `commits`, or removes the record.
Event other_commit_event(const std::optional<OtherCommit>& commits);
std::optional<OtherCommit> recorded_other_commit(const RunState& state);

}  // namespace runbook
