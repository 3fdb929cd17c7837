#pragma once
// What a session records of itself: its beginning and its end, --rerun, the sources it loaded.

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "engine/journal/expected_steps.h"
#include "engine/session/engine_parts.h"
#include "engine/session/new_results.h"

namespace runbook {

/// Returns the first event of a new run.
event::RunCreated creation_event(const OpenedRun& run, const RunOptions& options,
                                 const Inputs& inputs);
/// Returns the event by which a new run follows this version's rules for Lua values.
event::ValueRecorded language_rules_event();

/// Records that the session begins, and before that the run, if it is new. Releases the parameters
/// of `context`, which may be large.
void record_start(EngineParts& parts, const OpenedRun& run, const RunOptions& options,
                  const Inputs& inputs, SessionContext& context);

/// Returns whether null fields read as nil. In runs that version 0.1.0 began they are `data.null`.
bool hides_null_fields(const RunState& state);

/// Returns the parameters, by name, that had no value when the run began and were given one since,
/// as the journal has them: secrets as references.
Json added_parameters(const RunState& state);

/// Forgets each step of --rerun, what is under it, and the results of what is around it. Returns
/// the results that the steps had. The open calls of all that is done again are given up, since the
/// operator has decided so; but those that use up a resource stay open, and are settled by their
/// primitive. Throws Error(step_not_found), except for a new step that the recipe's `outline` has.
std::vector<FormerResult> record_reruns(EngineParts& parts, const std::vector<std::string>& steps,
                                        const std::function<RecipeOutline()>& outline = {});

/// Keeps a source that was loaded. Returns whether it is another one than when the run loaded it
/// before. Throws Error if the journal could not be written.
bool record_source(EngineParts& parts, const std::string& path, const std::string& content);

/// Records that the session has ended, and the run, if that is for good.
void record_end(EngineParts& parts, const RunReport& ending);

}  // namespace runbook
