#pragma once
// Explains why a resume ignores a changed environment variable, profile or default.

#include <string>

#include "engine/base/secrets/secret.h"
#include "engine/journal/events/event.h"
#include "engine/recipe/parameter_declaration.h"
#include "engine/recipe/profile.h"

namespace runbook {

/// Returns why a parameter that this session does not set keeps its value; "" if nothing changed.
std::string kept_value_notice(const Parameter& declared, const Profile* profile,
                              const event::RunCreated& created, const Json& recorded,
                              const SecretVault& vault, bool can_restart);

}  // namespace runbook
