#pragma once
// A command that copies or packs the project may have taken the secrets in .runbook along. The run
// then stops before its next side effect, which could publish them.

#include <string>

#include "engine/module/module.h"
#include "engine/step/session.h"

namespace runbook::lua {

/// Records that a command of the step has read the state directory, if any run there has secrets.
void record_store_read(Session& session, Host& host, const std::string& step);

/// Accepts the recorded reads of the steps that --reuse names. Call it when the session starts.
void accept_store_reads(Session& session);

/// Throws SessionStop if a read has not been accepted. Call it before the run succeeds.
void check_store_reads(Session& session, Host& host);
/// Does the same before a call, if that has a side effect and is not in a handler.
void check_store_reads(Session& session, Host& host, const Scope& scope, Effect effect);

}  // namespace runbook::lua
