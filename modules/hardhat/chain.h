#pragma once
// Asks the node behind a network of Hardhat, to compare the chain with what Hardhat remembers in
// files.

#include <map>
#include <set>

#include "engine/io/rpc/node_answer.h"
#include "engine/module/module.h"
#include "modules/eth/chain/client.h"

namespace runbook::hardhat {

/// The result of sending a transaction.
struct SendResult {
  SendAnswer answer = SendAnswer::open;
  std::string message;  ///< what the node says unless it accepts
};

/// The chain behind a network. Addresses, hashes and bytes are text that begins with 0x. A URL may
/// lead to replicas that lag, so no read of the latest state is older than an earlier one.
class Chain {
 public:
  /// Takes the URL of a node. Throws Error(Code::url_invalid), and permission_refused if the recipe
  /// may not reach it. REQUIRES: `call` outlives it.
  Chain(Call& call, std::string url);

  // All that asks throws Error for a failure that lasts, such as http_status. All but send_raw()
  // throw hardhat_unreachable, transient, if the node is silent, and jsonrpc_error if it refuses.

  /// Finds out id(), and genesis() if the node has it. REQUIRED before these, number() and
  /// lease_of().
  Task<void> identify();
  /// Waits for the block of a receipt that Hardhat has just received; 0 means none. No later read
  /// of the run, here or in the eth module, is older. Throws as eth::current_head().
  Task<void> require_block(std::uint64_t block);
  /// Waits for a block that a file names, so that this object's reads are not older. Gives up
  /// without an error, because the chain may have been reset: at once on a development node.
  Task<void> catch_up(std::uint64_t block);
  /// Returns the result of a method that reads state. Appends the latest block to `params`.
  Task<Json> read_state(std::string method, Json params);
  /// Returns the code at an address as 0x…, which is 0x alone if there is none.
  Task<std::string> code(std::string address);
  /// Returns a word of a contract's storage, 0x….
  Task<std::string> storage(std::string address, std::string slot);
  /// Returns how many transactions the account has sent. `block` is "latest", "pending" or 0x….
  Task<std::uint64_t> count(std::string address, std::string block);
  /// Returns the hash of the mined transaction that has used a nonce. Empty if none has, or if the
  /// node cannot say, because it is behind or keeps no state of blocks so old.
  Task<std::string> user_of_nonce(std::string sender, std::uint64_t nonce);
  /// Returns that transaction as the node shows it, or null. Tries the hashes of add_candidates()
  /// first, which needs no old state.
  Task<Json> transaction_at(std::string sender, std::uint64_t nonce);
  void add_candidates(const std::set<std::string>& hashes);
  /// Returns the receipt as hardhat-deploy writes it, and raises the lower bound to its block.
  /// Returns null if there is none, or if the node does not have that block yet.
  Task<Json> receipt(std::string hash);
  /// Sends the bytes once. Returns the answer, a refusal too; SendAnswer::open if none came yet.
  Task<SendResult> send_raw(std::string raw);

  eth::ChainClient& client() { return client_; }
  const std::string& id() const { return id_; }              ///< in decimal digits
  std::uint64_t number() const { return std::stoull(id_); }  ///< id() as a number
  /// Returns the hash of block 0; empty if the node does not have it.
  const std::string& genesis() const { return genesis_; }
  /// Returns the name of the lease under which an account's transactions get their nonces.
  std::string lease_of(const std::string& sender) const;

  /// Returns the result of a read.
  Task<Json> ask(std::string method, Json params);

  /// Throws Error(Code::chain_mismatch) if the option `chain_id` names another chain.
  void check_id() const;
  /// Returns whether an intent's `chain_id` and `genesis` are those of this chain.
  bool is_chain_of(const Json& intent) const;
  /// Describes how they differ.
  std::string difference_from(const Json& intent) const;

 private:
  Task<Json> candidate_at(std::string sender, std::uint64_t nonce);

  Call& call_;
  eth::ChainClient client_;
  std::string id_, genesis_;
  std::uint64_t lower_bound_ = 0;
  std::set<std::string> candidates_;                             ///< not looked up yet
  std::map<std::pair<std::string, std::uint64_t>, Json> mined_;  ///< by sender and nonce
};

}  // namespace runbook::hardhat
