#pragma once
// Which node a call asks, and which chain that node serves. There is one client for each URL of a
// session.

#include "engine/module/module.h"
#include "modules/eth/chain/client.h"

namespace runbook::eth {

/// A chain, and a client that asks a node of it. The client lives as long as the session.
struct KnownChain {
  ChainClient& client;
  ChainIdentity identity;
};

/// Returns the session's client for the `url`, `headers` and timeouts of the call, and its chain.
/// Throws Error(Code::chain_mismatch) if the call's `chain_id` is another, and Error if the node
/// does not say its chain.
Task<KnownChain> chain_of(Call& call);
/// Does the same with a client that remembers nothing of the session: the chain may have become
/// shorter or been replaced, and a node that was stopped is given up on within seconds.
Task<KnownChain> chain_for_final_check(Call& call);
/// Returns the session's client, which is never null, and asks which chain it serves only if the
/// call has a `chain_id`. Throws likewise.
Task<ChainClient*> checked_client(Call& call);
/// Returns the identity of a recorded call, with a client for that chain: one that this session has
/// used for it, or that of the call's `url`. Throws as chain_of(), and Error(Code::chain_mismatch)
/// if that one serves another chain.
Task<KnownChain> chain_of_intent(Call& call, ChainIdentity identity);

}  // namespace runbook::eth
