#pragma once
// Stops the session while recorded work is missing from the recipe (RB1208). Each function throws
// SessionStop to ask. Those with a result return true if a bare --same has moved records instead.

#include <functional>
#include <string>
#include <string_view>

#include "engine/step/session.h"

namespace runbook {

/// `acting` is about to have a side effect or to record a value. `equal` is a call of a missing
/// step that it would repeat; it may be null.
bool ask_about_missing_work(Session& session, const std::string& acting,
                            const CallState* equal = nullptr);
/// Asks if a bare --same has named `acting`, which is about to make a call that the run has never
/// made. The operator may mean a step that was skipped or marked before it could make that call.
void ask_about_unused_same(Session& session, const std::string& acting);
/// Also asks about unused skips and dropped items. REQUIRES: the recipe has run to its end.
void ask_about_work_at_end(Session& session);
/// Asks now if a new step precedes a finished one. `next` is the session's first action.
bool ask_before_inserted_step(Session& session, const std::string& next);
/// Asks before the new call of a recipe at `path` is loaded, if missing work lies in an equal call.
void ask_about_renamed_call(Session& session, const std::string& path,
                            const std::function<bool(std::string_view old)>& is_equal_call);
/// Applies each bare --same that has no choice, without asking about the rest.
void apply_clear_renames(Session& session, const std::string& next);

/// Returns the question about a call that may have left a step which still exists.
Error moved_call_question(const RunState& state, const std::string& acting, const CallState& call);

}  // namespace runbook
