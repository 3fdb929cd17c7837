#pragma once
// The nonces of one account that are not used up yet, and whose they are, by what the store keeps
// and what the chain counts.

#include <limits>

#include "modules/eth/nonces/sender_queue.h"
#include "modules/eth/transactions/account.h"

namespace runbook::eth {

/// The transactions that one call, of any run, has signed with a nonce.
struct SignedTransactions {
  /// What has become of the call.
  enum class State {
    open,      ///< the call goes on
    paid,      ///< the call is done
    unwanted,  ///< the call was cancelled, or marked as not done: this must not happen any more
    replaced,  ///< likewise, because another run makes the call
    left,      ///< a person has said that the call is done: this is neither sent nor outbid
    empty      ///< a transfer of nothing that takes the nonce
  };
  State state = State::open;
  std::string run;
  Sequence call = 0;
  std::string step;
  TransactionIntent intent;
};

/// A nonce whose transaction nobody wants any more.
struct UnwantedNonce {
  std::uint64_t nonce = 0;
  Fees offered;  ///< the next transaction with this nonce has to offer more
};

/// The ether that an account will still receive, in wei.
struct IncomingEther {
  Bigint wanted;
  Bigint unwanted;  ///< by transactions that nobody wants any more, and that may still happen
};

/// The nonces of one account that are not used up. What its functions point to lives until it reads
/// or signs again. All that asks the node throws as ChainClient does.
class AccountNonces {
 public:
  /// Takes the account that signs transfers of nothing. Without one, only what is signed already is
  /// sent. `sender` has 20 bytes. REQUIRES: `call` outlives it.
  AccountNonces(Call& call, KnownChain chain, std::string sender, std::optional<Account> account);

  /// Reads the store, then the chain. REQUIRED before all else. Throws as
  /// ChainClient::read_at_head(). Also reads what was signed for nonces that are used up, from
  /// `from` on.
  Task<void> read(std::uint64_t from = std::numeric_limits<std::uint64_t>::max());
  /// Returns the first nonce that is not used up.
  std::uint64_t latest() const { return latest_; }
  /// Returns the first nonce that the node does not know of.
  std::uint64_t counted() const { return counted_; }
  /// Returns the nonces with which something was signed, of those that read() has found.
  std::set<std::uint64_t> taken() const;
  /// Returns the lowest nonce that nobody wants, or nullopt. The next transaction is to take it, so
  /// that only one of the two can happen.
  std::optional<UnwantedNonce> first_unwanted() const;
  /// Returns what a call has signed with the nonce, if the hash is of it and nobody wants it any
  /// more. Null if there is none.
  const SignedTransactions* unwanted_with(std::uint64_t nonce, const std::string& hash) const;
  /// Does the same for a call that is done.
  const SignedTransactions* paid_with(std::uint64_t nonce, const std::string& hash) const;
  /// Returns what the account `to`, 20 bytes, receives by nonces from `count` on.
  IncomingEther incoming(const std::string& to, std::uint64_t count) const;
  /// Throws as wait_until_node_knows() if incoming() would count a transaction to `to` that may
  /// have been signed for a fork.
  Task<void> check_incoming(std::string to);
  /// Returns the nonce if it is abandoned and unused, and no call has taken it; otherwise nullopt.
  std::optional<UnwantedNonce> unwanted(std::uint64_t nonce) const;
  /// Returns the state of this run's latest call with the transaction, which an abandoned call may
  /// share with its replacement. Returns `open` if there is none. REQUIRES: it is signed.
  SignedTransactions::State state_of_call(const TransactionIntent& intent) const;

  /// Sends, the lowest nonce first, what is open, paid or empty and no call of this session sees
  /// to, of nonces lower than `below`: nodes forget transactions, and a reorganisation takes
  /// finished payments away. Throws Error(Code::sender_busy) if the node refuses an open one of
  /// another run, or does not know an open one that was signed for another URL, which is never
  /// sent. Throws Error(Code::state_key_missing) if the node lacks one that cannot be decrypted.
  Task<void> send_again(SenderQueue& queue, std::uint64_t below);

  /// Keeps these bytes from being sent again: another transaction has used up their nonce.
  Task<void> forget(const SignedTransactions& lost);

  /// Takes the nonces that nobody wants with transfers of nothing, the highest first, except for
  /// `spared`. A node that refuses one is no error. REQUIRES, as the next two: an account that
  /// signs, and its lease.
  Task<void> void_unwanted(std::optional<std::uint64_t> spared);
  /// Voids the nonce of a transaction that was marked as done, and that the node has lost.
  Task<void> void_lost(std::uint64_t nonce);
  /// Takes the first nonce with a transfer of nothing that offers `fees`.
  Task<void> fill_gap(Fees fees);
  /// Does the same if nobody has the nonce and something waits behind it, 3 s after the first call.
  Task<void> fill_old_gap(SenderQueue& queue);
  /// Returns the transfer of nothing that takes the nonce, or null if none is signed.
  const TransactionIntent* empty_transfer_with(std::uint64_t nonce) const;
  /// Returns whether nobody has the first nonce and something waits behind it.
  bool has_gap() const;

 private:
  using Entries = std::vector<SignedTransactions>;

  /// Reads from the store what calls that have ended had signed, for nonces from `from` on.
  Task<void> read_kept(std::uint64_t from);
  /// Removes the entries for which is_on_other_chain() holds.
  Task<void> drop_other_chains();
  /// Removes the entries that were signed for another URL and do not matter for this one.
  void drop_other_urls();
  /// Returns whether this chain has the account's last payment below latest_. A fork made for a
  /// rehearsal, and a chain made anew, have the identity of the other.
  Task<bool> has_older_payment();
  /// Returns what is in this state with the nonce, and has this hash if one is given; else null.
  const SignedTransactions* find(std::uint64_t nonce, SignedTransactions::State state,
                                 const std::string* hash = nullptr) const;
  /// Returns whether a call that wanted the nonce does not want it any more.
  bool is_given_up(std::uint64_t nonce) const;
  /// Returns what is to be sent of a nonce; null if nothing is.
  const SignedTransactions* sent_again(std::uint64_t nonce) const;
  /// Returns whether the nonce is given up and nobody else has it.
  bool is_free_of_owner(std::uint64_t nonce) const;
  /// Returns the highest fees that were offered with the nonce. REQUIRES: taken() has it.
  Fees most_offered(std::uint64_t nonce) const;
  /// Sends a transfer of nothing with the nonce. If none is signed yet, signs one that offers
  /// `offered`, or more than that if it `outbids`.
  Task<void> take_with_nothing(std::uint64_t nonce, Fees offered, bool outbids);
  /// Returns such a transfer, not signed yet.
  Task<TransactionIntent> empty_transfer(std::uint64_t nonce);
  /// Returns higher fees for so much gas, or nullopt if the limits allow none.
  Task<std::optional<Fees>> raised(Fees offered, std::uint64_t gas);
  /// Signs the transfer with these fees and records it.
  Task<void> keep_signed(TransactionIntent& empty, Fees fees);

  Call& call_;
  ChainClient& client_;
  const ChainIdentity identity_;
  const std::string sender_;
  const std::optional<Account> account_;
  const std::string resource_;
  std::uint64_t latest_ = 0;
  std::uint64_t counted_ = 0;
  std::map<std::uint64_t, Entries> by_nonce_;  ///< from latest_ on, and open ones below
};

}  // namespace runbook::eth
