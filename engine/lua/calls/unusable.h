#pragma once
// A call may have happened, and its result cannot be used (engine/base/unusable.h). It is recorded
// all the same, so that the call is not made again.

#include "engine/base/unusable.h"

namespace runbook::lua {

/// Returns the result to record, in stored form.
Json unusable_record(const Unusable& unusable);
/// Throws the error if `result` is such a record.
void throw_unusable(const Json& result);

}  // namespace runbook::lua
