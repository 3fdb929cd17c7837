#pragma once
// Reads the run.created event of a run without loading or checking the rest of its journal.

#include <string_view>

#include "engine/base/json.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns the members of run.created as an object. Returns null if the run does not exist, has no
/// event yet, or has a first event that cannot be parsed.
Json read_first_event(Store& store, std::string_view run);

}  // namespace runbook
