#pragma once
// Estimates the baseline of a session that recorded none, because it was killed or was that of an
// earlier version.

#include "engine/files/inputs/file_baseline.h"

namespace runbook {

/// After these times, the session has changed no such file.
struct IdleTimes {
  Timestamp tracked = 0, untracked = 0;
};

/// What is known about the files at the end of such a session.
struct SessionRemains {
  IdleTimes idle;
  const Baseline& older;            ///< of an earlier session; may be empty
  const SourceVersions& committed;  ///< at its start
};

/// Returns `present`, with another state for each file that has changed after the session.
Baseline estimate_baseline(const RunState& state, const SecretVault& vault, const UsedFiles& used,
                           const SessionRemains& remains, const Baseline& present);

}  // namespace runbook
