#pragma once
// In a shared store the journal lists the names and fingerprints of a run's kept secrets. A command
// that lacks the team key uses them to recognise those secrets in an operator's input.

#include <map>
#include <string>

#include "engine/base/secrets/secret.h"
#include "engine/journal/events/event.h"
#include "engine/journal/run_state.h"

namespace runbook::lua {

/// Returns the event that lists these secrets, given by name. REQUIRES: `secrets` is not empty.
event::ValueRecorded kept_fingerprints_event(const SecretVault& vault,
                                             const std::map<std::string, std::string>& secrets);

/// Returns the listed fingerprints by name. A secret that is too short to mask has an empty one.
std::map<std::string, std::string> kept_fingerprints(const RunState& state);

}  // namespace runbook::lua
