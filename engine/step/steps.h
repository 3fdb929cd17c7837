#pragma once
// A step as the recipe requests it: the record says whether it is replayed, run, examined or
// refused.

#include <optional>
#include <string>

#include "engine/step/session.h"

namespace runbook {

/// Replays the step, runs it, or examines first what a cut-off attempt did. Returns the result as
/// it is recorded. Throws Error, with `path` set, if the step failed, now or in the record, and
/// without it if the name is taken or reserved, or no step may begin in `outer`; Cancelled;
/// SessionStop if a person has to decide; Withheld in a fan-out only; RecordEnds in a session that
/// only replays.
Task<RawJson> run_step(Session& session, Scope& outer, StepSpec spec, Body body);

/// Returns the recorded result at once if the step ended ok and may be requested here, which counts
/// as its request. Otherwise nullopt, and nothing is changed: run_step() has to be asked.
std::optional<RawJson> replay_step(Session& session, Scope& outer, const StepSpec& spec);

/// Returns the scope for steps under the name `segment`, checked as StepSpec::segment. They take
/// over what is recorded under `renamed_from`. Throws Error and Cancelled as run_step() does for a
/// name. REQUIRES: the attempt of `outer` outlives the scope.
Scope open_group(Session& session, Scope& outer, const std::string& segment,
                 const std::string& renamed_from = {});

}  // namespace runbook
