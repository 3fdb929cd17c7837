#pragma once
// The finished work that has received a secret.

#include <set>
#include <string>

#include "engine/base/secrets/secret.h"
#include "engine/session/run_options.h"
#include "engine/step/session.h"

namespace runbook {

/// Reads, idempotent calls and inherited environment variables leave no trace in the journal.
std::set<std::string> secret_recipients(const RunState& state, const SecretVault& vault,
                                        const std::string& secret);
/// Returns whether the secret was given to a call that did not fail, or returned by a step. Also
/// true for a name by which the run has recorded no secret, such as that of a URL.
bool was_used(const RunState& state, const SecretVault& vault, const std::string& secret);
/// Returns the finished steps with side effects that have used the secret parameter, and that the
/// session would keep. If a session did not record its uses, all of its steps count.
std::set<std::string> steps_with_old_secret(const Session& session, const RunOptions& options,
                                            const std::string& secret);

}  // namespace runbook
