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

}  // namespace runbook
