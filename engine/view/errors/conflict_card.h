#pragma once
// The error report and the next commands of a run that has stopped at replay conflicts.

#include <string>
#include <vector>

#include "engine/journal/stops/open_conflicts.h"
#include "engine/view/errors/failure_card.h"

namespace runbook {

/// REQUIRES: `conflicts` is not empty.
std::string conflict_card(const CardFacts& facts, const std::vector<OpenConflict>& conflicts,
                          const Style& style);

}  // namespace runbook
