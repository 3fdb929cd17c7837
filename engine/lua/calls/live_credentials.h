#pragma once
// What every call does about credentials in live configuration, and about their masks.

#include "engine/lua/calls/primitive.h"
#include "engine/step/session.h"

namespace runbook::lua {

/// Registers the credentials in the result if the primitive `returns_configuration`.
void protect_credentials(Session& session, const Primitive& primitive, const Json& result);

/// Warns if a call with a side effect receives the mask "(redacted)". That is not an error,
/// because a report may contain it. Modules that write configuration reject it themselves.
void warn_of_masks(Session& session, const Scope& scope, const Primitive& primitive,
                   const Json& options);

}  // namespace runbook::lua
