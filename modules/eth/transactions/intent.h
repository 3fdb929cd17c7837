#pragma once
// What is recorded before a transaction is sent, and again with each replacement. It is enough to
// send the transaction again and to find out what became of it, without a key.

#include "modules/eth/transactions/fees.h"
#include "modules/eth/transactions/transaction.h"

namespace runbook::eth {

/// One of the forms in which the transaction may get onto the chain; each has other fees. If the
/// node signs, and cannot do so without sending, there are no bytes, and no hash before it is sent.
struct Alternative {
  std::string raw;   ///< bytes
  std::string hash;  ///< 0x…
  Fees fees;
  /// In place of `raw`, if a shared store could not decrypt it: the encrypted bytes.
  std::string encrypted{};
};

/// Where a call's option `fees` comes from.
enum class FeeSource : std::uint8_t {
  unknown,  ///< in older stores, and for empty transfers
  handle,
  call
};

/// The intent of a call that sends a transaction.
struct TransactionIntent {
  ChainIdentity chain;
  std::string sender;  ///< 20 bytes
  std::uint64_t nonce = 0;
  std::string to;  ///< 20 bytes; empty if it creates a contract
  Bigint value;
  std::string data;  ///< bytes
  std::uint64_t gas = 0;
  std::uint64_t head = 0;                 ///< number of the newest block when it was made
  std::vector<Alternative> alternatives;  ///< newest last; never empty once it is signed
  std::string reason;                     ///< why it was signed anew; mostly empty
  std::string node;  ///< through which it was sent: "http://127.0.0.1:8545/…"
  std::string path;  ///< ChainClient::path_digest() of that URL; empty in older stores
  /// In a shared store, for a loopback URL: the name of the host, and chain_instance() of its node.
  /// A top-up always has the instance.
  std::string host, instance;
  std::string handle;        ///< name of the eth.chain that made it; empty without one
  std::uint64_t resets = 0;  ///< count_chain_resets() of the node when it was signed
  std::string own;           ///< Call::own_bytes(), so that no other call signs the same
  std::string name{};        ///< of a named deployment
  FeeSource fees_from = FeeSource::unknown;
  Json handle_fees =
      nullptr;  ///< with FeeSource::call: the fees that its handle had, if it has one
  /// Only in older stores: transfers of nothing that take lower nonces, which nobody else had.
  std::vector<TransactionIntent> fillers;

  /// Returns the alternative that was signed last. REQUIRES: it is signed.
  const Alternative& newest() const { return alternatives.back(); }
};

/// Returns { chain_id, genesis, sender, nonce, to, value, data, gas, head, alternatives, text },
/// and of { node, path, host, instance, handle, resets, own, name, reason, fees_from,
/// handle_fees, fillers } those that are set. REQUIRES: it is signed.
Json intent_json(const TransactionIntent& intent);
/// Returns the intent that intent_json() has written. Throws Error(Code::jsonrpc_invalid) if there
/// are no alternatives in it: then it is that of another kind of call.
TransactionIntent read_intent(const Json& json);
/// Returns only its `fees_from`. Accepts the intent of any call.
FeeSource read_fee_source(const Json& json);

/// Returns the name under which the store keeps the nonces of an account: "eth/<genesis>/<chain
/// id>/<address in lower case>". `address` has 20 bytes.
std::string account_resource(const ChainIdentity& chain, const std::string& address);
/// Returns whether both want the same on the chain: recipient, value, data and deployment name.
bool does_the_same(const TransactionIntent& one, const TransactionIntent& other);
/// Returns the transaction with these fees, to be signed.
Transaction transaction_with(const TransactionIntent& intent, const Fees& fees);
/// Returns the intent's gas limit and a little more, which tells a transaction that the node signs
/// from those of other calls. No more if `own` is empty, or if a block or EIP-7825 allows none.
std::uint64_t own_gas(const TransactionIntent& intent, const Bigint& block_gas_limit);
/// Returns { from, to, value, data, gas } as eth_call and others take it, without what is empty.
Json node_transaction(const TransactionIntent& intent);
/// Returns the same with nonce, chain id and fees, as eth_sendTransaction takes it.
Json node_transaction(const TransactionIntent& intent, const Fees& fees);
/// Returns "nonce 7, 0xab12…, at most 2 gwei", with the whole hash. REQUIRES: it is signed.
std::string intent_text(const TransactionIntent& intent);
/// Returns what may happen: "1 ether may still be paid to 0x…: nonce 7, …". REQUIRES: it is signed.
std::string may_happen_text(const TransactionIntent& intent);

}  // namespace runbook::eth
