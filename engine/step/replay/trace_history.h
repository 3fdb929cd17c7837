#pragma once
// Facts about a step's earlier attempts that decide a conflict, or the recommended answer to it.

#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/journal/run_state.h"
#include "engine/step/replay/rules/trace.h"

namespace runbook {

/// Returns whether the read failed, and its attempt ended with `fail` without another read.
bool has_led_to_fail(const replay::Trace& trace, const replay::TracedCall& read);

/// Returns whether an earlier call of the same attempt has failed.
bool follows_failure(const replay::Trace& trace, const replay::TracedCall& later);

/// Returns whether the call would replace a `stdout_file` whose source the step may have changed
/// since, as in "export the rows, then delete them". The command may have read any file.
bool overwrites_export(const replay::Trace& trace, const replay::TracedCall& finished,
                       const Json& arguments);

/// Returns the first failure after the change, if no kept work lies between the two and the recipe
/// then raised it again or called `fail`. Otherwise returns null.
const replay::TracedCall* ending_failure_after(const replay::Trace& trace,
                                               const replay::TracedCall& change);

/// Returns whether, in all attempts, the only finished work after the change was the reaction to a
/// failure that ended the attempt. That work may be a rollback, which skipping the change would
/// leave in place.
bool precedes_only_reaction(const replay::Trace& trace, const replay::TracedCall& change);

/// Returns the step's own failed calls in attempts that were interrupted, the latest first.
std::vector<const replay::TracedCall*> failures_before_interruption(const replay::Trace& trace);

/// Returns whether an attempt has reused this result, and reached `fail` without any new one.
bool has_failed_after_reuse(const replay::Trace& trace, const replay::TracedCall* latest);

}  // namespace runbook
