#pragma once
// Sees a signed transaction through to its outcome: sends it, sends it again, replaces it at a
// higher fee, and looks for it until its nonce is used up as deep in the chain as was asked.

#include "modules/eth/nonces/gap.h"
#include "modules/eth/sending/view.h"
#include "modules/eth/transactions/send_newest.h"

namespace runbook::eth {

/// The verdict on a transaction.
struct Verdict {
  enum class Kind {
    done,
    reverted,
    taken,      ///< another transaction has used up the nonce, and nothing of ours happened
    cancelled,  ///< likewise, and that one is a transfer of nothing to the sender itself
    refused,    ///< no node has ever had it and none takes it, or no block can contain it
    lost,       ///< the nonce is used up, and nobody can tell whether by ours
    open        ///< time is over, and it can still happen
  };
  Kind kind = Kind::open;
  Json receipt;      ///< for done and reverted
  std::string text;  ///< for the others: what is known
};

/// The watch over one signed transaction. The call must outlive it.
class TransactionWatch {
 public:
  /// What the watch does first.
  enum class Begin {
    send,  ///< nobody can have sent it before
    look,  ///< it is sent only if it is not mined
    only_look
  };
  /// Takes the account that signs replacements. Without one, only the newest alternative is sent.
  TransactionWatch(Call& call, KnownChain chain, TransactionIntent intent,
                   std::optional<Account> account, Begin begin);

  /// Returns the verdict once it is known. Returns Verdict::Kind::open at the deadline, at an error
  /// that will not pass, and with Begin::only_look as soon as the transaction is seen to wait.
  /// Throws only Cancelled.
  Task<Verdict> outcome(std::chrono::steady_clock::time_point deadline);
  /// Returns the intent with all alternatives that were made.
  const TransactionIntent& intent() const { return intent_; }

 private:
  static constexpr std::chrono::minutes kSignerBumpAfter{3};

  // All that return a verdict return nullopt while there is none, and throw as the client.

  /// Looks at the chain once, and does what the transaction needs.
  Task<std::optional<Verdict>> turn();
  /// Does what a finding asks for. `count` is the sender's count at the newest block.
  Task<std::optional<Verdict>> judge(Finding finding, std::optional<std::uint64_t> count);
  /// Goes on with a transaction whose nonce is free: raises its fee, fills a gap before it, or
  /// sends it again.
  Task<std::optional<Verdict>> pending(std::uint64_t count);
  /// Sends the newest alternative. Returns as refused() if the node refuses it.
  Task<std::optional<Verdict>> send();
  /// Waits for the next look. Returns true if the transaction is to be sent at once, because the
  /// one before it is far enough.
  Task<bool> wait_for_turn(std::chrono::milliseconds pause);
  /// Notes what the node said of the transaction, here and in the queue.
  void note_answer(const SendResult& sent, bool was_behind);
  /// Returns Verdict::Kind::refused if no node can ever have had the transaction, or mine it.
  Task<std::optional<Verdict>> refused(SendResult sent);
  /// Finds what used up the nonce, at `block` at the latest. Returns taken, cancelled or lost.
  Task<std::optional<Verdict>> used_by_another(std::uint64_t block);
  /// Returns whether a higher fee may be signed now. An external signer is asked rarely.
  bool may_bump() const;
  /// Returns whether it is time for a higher fee.
  bool wants_bump(std::uint64_t count) const;
  /// Returns the transaction signed with a higher fee, or nullopt if the limits allow none or the
  /// signer does not sign it.
  Task<std::optional<Alternative>> higher(TransactionIntent transaction);
  /// Records such an alternative as the newest. Returns false if there is none.
  Task<bool> bump();
  /// Says how many confirmations there are.
  void note_depth(const Finding& finding);
  /// Keeps why there is no outcome yet, and logs it after a few seconds.
  void say(std::string why);

  Call& call_;
  ChainClient& client_;
  TransactionIntent intent_;
  const std::optional<Account> account_;
  const bool is_wanted_;
  const std::shared_ptr<SenderQueue> queue_;
  SenderQueue::Wait& wait_;
  const std::uint64_t confirmations_;
  ChainView view_;
  NonceGap gap_;
  bool fresh_;  ///< no node has said that it has it

  SendAnswer answer_ = SendAnswer::accepted;
  std::string refusal_;    ///< what the node said if it did not take it when it was last sent
  bool is_early_ = false;  ///< it is sent, or sent again, after the transaction before it
  bool has_it_ = false;    ///< the node has said that it has the newest alternative
  /// Whether the node refused the newest alternative; nullopt until this watch has sent it.
  std::optional<bool> is_refused_;
  bool is_limited_ = false;  ///< the limits prevented the last attempt to raise the fee
  std::chrono::steady_clock::time_point made_;  ///< when the watch began, or last raised the fee
  std::chrono::steady_clock::time_point send_next_;  ///< when it is sent again
  std::chrono::milliseconds send_pause_{0};
  std::string why_;   ///< why there is no outcome yet
  std::string said_;  ///< the same, as it was last logged
};

}  // namespace runbook::eth
