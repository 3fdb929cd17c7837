#pragma once
// Under `plan --fork`, chain_of() returns a client for a local fork of the call's node.

#include "engine/io/rpc/chain_forks.h"
#include "modules/eth/chain/known_chain.h"

namespace runbook::eth {

/// Returns whether the call is part of a dry run with --fork.
bool uses_fork(Call& call);
/// Returns the fork of the call's URL. REQUIRES: uses_fork(), and chain_of() has returned.
ChainFork& fork_of(Call& call);
/// Returns the client for the call's real node, even if uses_fork().
ChainClient& real_client_of(Call& call);

}  // namespace runbook::eth
