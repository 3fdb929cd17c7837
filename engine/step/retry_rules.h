#pragma once
// Which errors may be gone at the next attempt: `retry` repeats after them, and `wait_until` takes
// them for "not yet".

#include <chrono>

#include "engine/base/error.h"

namespace runbook {

struct RetryPolicy;

/// Returns the backoff after attempt number `failed`. A Retry-After in the error extends it, up
/// to the policy's maximum.
std::chrono::milliseconds retry_delay(const RetryPolicy& policy, int failed, const Error& error);

/// Returns whether another attempt may end otherwise. False for mistakes of the recipe, for what is
/// missing on this machine, and for what a person has to change (a wrong option, `fail`, a program
/// that is not installed), unless the error is marked transient.
bool may_pass(const Error& error);

/// Returns true if a login was refused. It is not tried again, since many refused logins lock an
/// account.
bool is_refused_login(const Error& error);

/// Returns true for an unknown host or a bad certificate. A new one takes a moment to work; a
/// mistyped one never does.
bool is_doubtful_address(const Error& error);

/// Returns true if a probe has found that the call did not happen, or the error says that nothing
/// changed. An error with an exit status, or of a transaction that was paid for, never says so.
bool proves_nothing_done(const Error& error);

}  // namespace runbook
