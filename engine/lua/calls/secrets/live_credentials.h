#pragma once
// What every call does about credentials in live configuration, and about their masks.

#include <string>
#include <vector>

#include "engine/lua/calls/primitive.h"
#include "engine/step/session.h"

namespace runbook::lua {

/// Registers the credentials in the result if the primitive `returns_configuration`. Returns
/// whether it has any.
bool protect_credentials(Session& session, const Primitive& primitive, const Json& result);
/// Throws Error(state_key_missing) if a shared store could only record such credentials in plain
/// text. The handlers that end a run are exempt, because its key may be lost.
void require_key_for_credentials(const Session& session, const Scope& scope,
                                 const Primitive& primitive);

/// Calls protect_credentials() for a result that the recipe receives, and notes whether it has a
/// mask from anywhere but a committed file.
void inspect_result(Session& session, Host& host, const Primitive& primitive, const Json& options,
                    const Json& result);

/// Adds kLiteralMasks to the options of a call that rejects masks, if it has some although the
/// recipe has received none.
void allow_literal_masks(const Session& session, Host& host, const Primitive& primitive,
                         Json& options);
/// Returns the options without that switch, which is not a part of the call's identity.
Json recipe_options(Json options);

/// Returns the options that contain the mask "(redacted)", if it may stand for a credential.
/// Returns none for a primitive that rejects masks itself.
std::vector<std::string> redacted_inputs(const Session& session, Host& host,
                                         const Primitive& primitive, const Json& options);
/// Throws Error(mask_in_input) for one of those options.
[[noreturn]] void reject_redacted_input(const Primitive& primitive, const std::string& option);

}  // namespace runbook::lua
