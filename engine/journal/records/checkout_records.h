#pragma once
// The records with which a resume compares its Git checkout. engine/resume/checkout writes them.

#include "engine/journal/records/record.h"

namespace runbook::records {

/// {session, files}: fingerprints of the modified tracked files that the session has not changed,
/// by their path from the top of the checkout.
inline constexpr RunRecord<Json> kUncommittedChanges{"later sources", "uncommitted changes"};
/// The event after which the run's Git work must still be in its own checkout. A fix or an answer
/// may have replaced earlier work.
inline constexpr RunRecord<Sequence> kGitWorkSince{"later sources", "git work since"};

}  // namespace runbook::records
