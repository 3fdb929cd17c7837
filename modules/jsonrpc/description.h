#pragma once
// Describes JSON-RPC requests for a dry run.

#include <string>

#include "engine/module/module.h"

namespace runbook {

/// Returns "POST URL METHOD (N bytes of parameters)" for jsonrpc.call, and all methods for a batch.
/// Parameters are not shown: they have no names that would identify a password or a key.
std::string describe_jsonrpc_request(Call& call);

}  // namespace runbook
