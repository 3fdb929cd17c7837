#pragma once
// Describes a call for the operator who reads a plan.

#include <string>

#include "engine/lua/calls/primitive.h"

namespace runbook::lua {

/// Returns the primitive's own description of the call, or else the call in Lua's notation, without
/// defaults, credentials, long strings and the values of nested tables. REQUIRES: the options of
/// `call` have placeholders in place of secrets.
std::string describe_call(const Primitive& primitive, Call& call);

}  // namespace runbook::lua
