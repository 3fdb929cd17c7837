#pragma once
// Carries the values and sources of parameters from one session to the next.

#include <set>
#include <string>

#include "engine/session/inputs.h"

namespace runbook {

/// Returns whether a parameter's source is -p, -P or --keep.
bool is_typed_source(const std::string& source);

/// Returns the parameters that keep a value from -p or -P although their environment variable is
/// set, because the variable has not changed since.
std::set<std::string> overriding_parameters(const Header& header,
                                            const SessionContext::Parameters& previous,
                                            const SecretVault& vault);

/// Returns the value of Inputs::current.
SessionContext::Parameters context_parameters(const Header& header, const RunOptions& options,
                                              const Inputs& inputs, const SecretVault& vault);

}  // namespace runbook
