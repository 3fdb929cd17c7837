#pragma once
// A chain mines the transactions of a sender in the order of their nonces. So one that is missing
// holds up all behind it.

#include "modules/eth/nonces/sender_queue.h"
#include "modules/eth/transactions/account.h"

namespace runbook::eth {

/// The nonces between the sender's last mined transaction and one that waits.
class NonceGap {
 public:
  /// Takes the account that signs. Without one, what is signed already is sent again, and nothing
  /// new is signed. `call` must outlive it.
  NonceGap(Call& call, KnownChain chain, std::optional<Account> account)
      : call_(call), chain_(std::move(chain)), account_(std::move(account)) {}

  /// Does what the transaction `waiting` needs to be next. Call it at each look at the chain:
  /// `count` is the nonce that this waits for. If that stays below the nonce of `waiting` for some
  /// seconds, and no call of this session sees to it, sends transactions under way again, and takes
  /// a nonce that nobody wants or has with a transfer of nothing. Throws as AccountNonces::read()
  /// and send_again(), and Error(Code::lock_held) if another run keeps the sender's lease.
  /// REQUIRES: `queue.waits` has the nonce of `waiting`.
  Task<void> fill(SenderQueue& queue, const TransactionIntent& waiting, std::uint64_t count);

 private:
  Call& call_;
  const KnownChain chain_;
  const std::optional<Account> account_;
};

}  // namespace runbook::eth
