#pragma once
// A fork has the chain id and genesis block of the chain that it was forked from, and transactions
// signed for one are valid on the other. So a stored transaction is only sent to its own URL. A
// loopback URL is a different one on each host.

#include "engine/module/module.h"
#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

struct SignedTransactions;

/// Records in the intent which URL and which handle it is signed for.
Task<void> bind_to_url(Call& call, ChainClient& client, TransactionIntent& intent);

/// Returns whether the stored transaction must not be sent through `client`: it was signed for a
/// different URL, by another run or another handle of this run. A handle's own transactions follow
/// it when the run is resumed with a different URL.
bool is_for_other_url(Call& call, const ChainClient& client, const SignedTransactions& stored);

/// Returns whether the store has two finished payments of one nonce for this local URL. They were
/// made on different chains, so an earlier run's payment may not belong to the present one.
Task<bool> was_chain_recreated(Call& call, ChainClient& client, std::string resource);

/// Returns whether another run has signed the transaction for a node on another host that provably
/// serves a different chain. Its nonce then means nothing here. A tunnel or a local node may serve
/// the same chain on both hosts, so the host alone proves nothing.
Task<bool> is_on_other_chain(Call& call, ChainClient& client, std::string run, std::string host,
                             std::string instance);

/// Returns a line to append to a hint that names `run`; empty unless the store is shared.
std::string other_project_note(Call& call, const std::string& run);

/// Waits a few seconds for the node to learn of an open transaction that was signed for another
/// URL, as it does if both URLs serve the same chain. Also returns if its call ends or its nonce is
/// used. Otherwise throws Error(Code::sender_busy), which names the run and how to end it.
/// Does the same for a transaction that cannot be decrypted, and then throws
/// Error(Code::state_key_missing).
Task<void> wait_until_node_knows(Call& call, ChainClient& client, SignedTransactions open);

}  // namespace runbook::eth
