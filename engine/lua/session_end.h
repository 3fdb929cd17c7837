#pragma once
// Cleanup that Lua modules register with handles.at_session_end(callback), such as removing
// temporary files from a remote host. It is best effort: a killed or stopped session runs none.

#include "engine/io/loop.h"

namespace runbook::lua {

class Scheduler;

/// The key of the list of callbacks in the Lua registry. The Loader creates the list.
inline constexpr const char* kSessionEndCallbacks = "runbook.session_end";

/// Runs the callbacks, up to 32 at once. They may only make calls that read, so nothing is
/// recorded. An error that one raises ends the loop. REQUIRES: all events of the session are
/// durable.
Task<void> run_session_end_callbacks(Loop& loop, Scheduler& scheduler);

}  // namespace runbook::lua
