#pragma once
// What the record answers instead of running anything: the ends of steps, and the results of once
// calls.

#include <string>
#include <string_view>

#include "engine/step/session.h"

namespace runbook {

/// Returns the recorded result of a step that the recipe requests, with the paths that have moved
/// (run_locations.h); throws its recorded error. Notes what has changed since, for the table of a
/// resume. REQUIRES: the record has its end.
RawJson recorded_end(Session& session, const StepState& step, const StepSpec& spec);

/// Returns whether the step has an end that no attempt of this session has to bring: a result, or a
/// failure that a person has marked.
bool is_ended_by_hand(const RunState& state, std::string_view path);

/// Returns the failure because of which nothing starts at `path` any more. REQUIRES: a group or a
/// fan-out above it failed, and the recipe went on.
Error failure_above(const Session& session, std::string_view path);
/// Throws what a request gets that must not start for that reason: Withheld for an item, which its
/// fan-out counts, else failure_above().
[[noreturn]] void withhold(const Session& session, const std::string& path, Kind kind);

/// Returns the recorded result of a call that the attempt makes again, as make_call() does.
/// Throws SessionStop if the store has lost it. REQUIRES: it succeeded.
Task<Json> recorded_result(Session& session, const Scope& scope, const CallState& call);

/// Returns the error as the recipe got it when the step failed: secrets in it are placeholders.
Error recorded_error(const Session& session, const StepState& step);
/// Returns whether this session raises the item's recorded failure instead of retrying it.
bool is_held_failure(const Session& session, const std::string& path);
/// Records the held failures under `loop` (empty: all) again, so that they count as failures of
/// this session: the recipe can handle them, and a later attempt retries them.
void release_held_failures(Session& session, std::string_view loop);

}  // namespace runbook
