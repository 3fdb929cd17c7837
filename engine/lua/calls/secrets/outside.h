#pragma once
// What a primitive brings from outside. It is data, whatever a tool or a network wrote: nothing in
// it becomes the value of a secret.

#include "engine/base/secrets/secret.h"
#include "engine/io/task.h"
#include "engine/lua/calls/live_call.h"

namespace runbook::lua {

/// Returns the value with the placeholders of secrets in it masked. Who knows the run's id can
/// spell them.
Json without_placeholders(const SecretVault& vault, Json said);
/// Returns a plain value likewise, in stored form (values.h).
Json stored_from_outside(const SecretVault& vault, Json said);
/// Writes the rest of the call's log, and throws the exception that is being handled: an Error with
/// safe texts and its detail in stored form, that of JSON with an unexpected form as
/// Error(tool_output), any other as it is. REQUIRES: Host::secrets.
[[noreturn]] void rethrow_from_outside(LiveCall& call);

/// Ends the log of a primitive's work, and returns its result. Throws as rethrow_from_outside().
template <typename Result>
Task<Result> with_log(LiveCall& call, Task<Result> work) {
  try {
    Result result = co_await std::move(work);
    call.end_log();
    co_return result;
  } catch (const std::exception&) {
    rethrow_from_outside(call);
  }
}

}  // namespace runbook::lua
