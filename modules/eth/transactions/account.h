#pragma once
// The account that sends: a private key, a keystore file, an account that the node keeps unlocked,
// or an external signer.

#include "modules/eth/chain/known_chain.h"
#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

/// An account that sends transactions.
struct Account {
  std::string address;                    ///< 20 bytes
  std::shared_ptr<const PrivateKey> key;  ///< null if the node or an external signer signs
};

/// Returns whether the call has one of the options key, keystore, account and signer.
bool has_sender(const Call& call);
/// Returns the sender's 20 bytes without opening a keystore: from `sender`, `account`, `key`, or
/// the address that the keystore file names, whichever comes first. Throws
/// Error(Code::option_invalid) unless exactly one of those four options is given, if
/// `sender` is not `account`, if key or password is no secret, and if the file names no address.
/// Also throws if an address, the key, the signer option or the keystore file cannot be read.
std::string sender_of(Call& call);
/// Returns the account of the call. A keystore is opened once in a session. Throws as sender_of()
/// and open_keystore(), Error(Code::option_invalid) if a keystore has no password, and
/// Error(Code::key_invalid) if the key is not that of `sender`.
Task<Account> account_of(Call& call);

/// A signed transaction.
struct SignedTransaction {
  std::string raw;   ///< bytes
  std::string hash;  ///< 0x…
};
/// Returns the transaction signed with the key. `own` is as PrivateKey::sign() takes it.
SignedTransaction signed_transaction(const PrivateKey& key, const Transaction& transaction,
                                     std::string_view own);
/// Returns the intent's transaction signed with these fees. It has no bytes and no hash if the node
/// keeps the account and cannot sign without sending. Throws as request_transaction().
/// REQUIRES: the fees are within fee_limits_of().
Task<Alternative> signed_alternative(Call& call, Account account, ChainClient& client,
                                     TransactionIntent intent, Fees fees, CancelPtr cancel);

}  // namespace runbook::eth
