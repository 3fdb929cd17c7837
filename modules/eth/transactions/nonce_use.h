#pragma once
// The transaction that has used up a nonce in place of ours: which one is it, and whose?

#include "modules/eth/transactions/account.h"

namespace runbook::eth {

/// Returns the transaction that used up the nonce of the intent, as eth_getBlockByNumber shows it,
/// or null if it cannot be found. Throws Error if the node does not answer, or does not say its
/// hash. REQUIRES: the nonce is used up at `block`.
Task<Json> find_nonce_use(ChainClient& client, TransactionIntent intent, std::uint64_t block,
                          CancelPtr cancel);

/// Does the same, but reads only this block.
Task<Json> nonce_use_in_block(ChainClient& client, TransactionIntent intent, std::uint64_t block,
                              CancelPtr cancel);

/// The least gas limit of runbook's zero-value transfers when it has no key. It distinguishes them
/// from a wallet's cancellation, and is above own_gas() of a plain transfer.
constexpr std::uint64_t kEmptyTransferGas = 29'417;

/// The use that was made of a nonce for which we had signed a transaction.
enum class NonceUse {
  ours,       ///< an alternative of the intent, or one that only this call can have signed
  replaced,   ///< what a wallet makes to speed ours up: the same, for a tenth more
  cancelled,  ///< a transfer of nothing to the sender itself: somebody has cancelled ours
  other,      ///< a transaction of somebody else, or of another run
  unclear     ///< it does the same, and nobody can say for whom
};

/// Returns whose transaction it is, by who can have signed it. `account` is null if there is no key
/// to compare with: then one that does the same is unclear. REQUIRES: `transaction` is not null.
NonceUse judge_nonce_use(const TransactionIntent& intent, const Json& transaction,
                         const Account* account);

}  // namespace runbook::eth
