#pragma once
// Determines the outcome of an interrupted apply. The journal records that it has begun. The file
// `end`, which a shell around terraform writes, records how it ended: the shell outlives the
// engine, and later changes of the state do not affect the file.

#include "engine/module/module.h"

namespace runbook::terraform {

/// Records in the journal that terraform is about to start. REQUIRES: make_ready().
Task<void> mark_begun(Call& call);

/// The probe of `apply` and `destroy`. "Not done" means that another attempt repeats nothing.
Task<Outcome> probe_apply(Call& call);

}  // namespace runbook::terraform
