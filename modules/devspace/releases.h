#pragma once
// Asks for helm's releases with kubectl, since the only helm may be one that devspace has
// downloaded for its own use.

#include "modules/helm/history.h"

namespace runbook::devspace {

/// Returns the newest revision of each release, by namespace as in `spaces`, then by name. Throws
/// as ask_kubectl(). REQUIRES: the option `context` is given.
Task<std::vector<helm::Revision>> newest_releases(Call& call, std::vector<std::string> spaces);

/// Returns helm's record of the revision, or null if it cannot be decoded. Throws the errors of
/// kubectl.
Task<Json> record_of_release(Call& call, helm::Revision release);

}  // namespace runbook::devspace
