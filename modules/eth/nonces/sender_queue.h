#pragma once
// The calls of one session that want a nonce of one sender, in the order of the script. The first
// of them takes nonces for all that are ready, so that many share one look at the chain and one
// lease.

#include <set>

#include "engine/module/module.h"
#include "modules/eth/nonces/pace.h"
#include "modules/eth/transactions/intent.h"

namespace runbook::eth {

/// The queue of one sender. Loop thread only.
class SenderQueue {
 public:
  /// A call's place in the queue, from its first line until its intent is returned.
  class Ticket {
   public:
    /// Takes the last place in the queue.
    explicit Ticket(std::shared_ptr<SenderQueue> queue);
    ~Ticket();
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;

    /// Says that the call needs only its nonce now.
    void set_ready() { ready_ = true; }
    /// Returns the nonce that the call was given; nullopt while it waits for one.
    const std::optional<std::uint64_t>& nonce() const { return nonce_; }
    /// Returns what others have offered with the nonce, which the call has to outbid; or nullopt.
    const std::optional<Fees>& offered() const { return offered_; }
    /// Returns whether the call is the first in the queue, and no other leads. Then it has to
    /// lead(): it takes nonces for all that are ready. The ticket's end ends that.
    bool may_lead() const;
    void lead() { queue_->leader_ = this; }
    /// Waits, if this call leads, until all to whom it gave nonces have returned their intents.
    /// Returns at once for any other.
    Task<void> wait_for_others();
    const std::shared_ptr<SenderQueue>& queue() const { return queue_; }
    /// Waits until the call may lead or has a nonce. Throws the error that has stopped the queue,
    /// and Cancelled. REQUIRES: neither is so yet.
    Task<void> wait(CancelPtr cancel);

   private:
    friend class SenderQueue;
    const std::shared_ptr<SenderQueue> queue_;
    Latch turn_;
    bool ready_ = false;
    std::optional<std::uint64_t> nonce_;
    std::optional<Fees> offered_;
    std::optional<Error> stopped_;
  };

  explicit SenderQueue(Loop& loop)
      : head_since(loop.clock().steady()), loop_(loop), returned_(loop) {}

  /// Returns how many from the front are ready to be given a nonce; waiting() counts all.
  std::size_t ready() const;
  std::size_t waiting() const { return waiting_.size(); }
  /// Returns the nonces whose intents are still being made, so that no store knows of them.
  std::set<std::uint64_t> given() const;
  /// Gives a nonce to the first in the queue, which leaves it. `offered` is what others have
  /// offered with the nonce. REQUIRES: somebody waits.
  void give(std::uint64_t nonce, std::optional<Fees> offered = std::nullopt);

  /// How far the transaction with a nonce is.
  enum class Progress {
    given,
    sent,  ///< on its way to the node, perhaps not for the first time
    taken  ///< the node has it, or may have it
  };
  /// The nonces that are given and not yet known to be used up.
  std::map<std::uint64_t, Progress> active;
  std::uint64_t floor = 0;  ///< all below are used up, whatever a node that is behind says
  /// When transactions of others were sent again, by nonce and hash.
  std::map<std::string, std::chrono::steady_clock::time_point> sent_again;

  /// Until when this session looks for the transaction with a nonce. Then a person has to decide.
  std::map<std::uint64_t, std::chrono::steady_clock::time_point> deadlines;

  /// The wait for one transaction. The session keeps it, because a resume watches the transaction
  /// in many short probes.
  struct Wait {
    std::uint64_t offered_at = 0;  ///< the newest block when the current fee was offered
    std::chrono::steady_clock::time_point since{};  ///< when the wait with that fee began
    std::optional<std::chrono::steady_clock::time_point> gap_since{};  ///< of a gap before it
    int searches = 0;  ///< failed searches for another transaction that used its nonce
  };
  std::map<std::uint64_t, Wait> waits{};  ///< by nonce
  std::uint64_t head = 0;                 ///< the newest block, and when the session first saw it
  std::chrono::steady_clock::time_point head_since;

  /// This session's requests to sign one transaction with a higher fee.
  struct BumpRequests {
    int count = 0;
    bool has_failed = false;
    std::chrono::steady_clock::time_point next{};  ///< the earliest time for another one
  };
  std::map<std::uint64_t, BumpRequests> bump_requests{};  ///< by nonce
  /// The signer did not sign a probe's zero-value transfer, so later probes do not ask it again.
  bool cannot_void = false;

  /// retake_nonce() has voided the other abandoned nonces, which later calls need not repeat.
  bool has_voided = false;

  /// Nonces that nobody has, and since when that is known.
  std::map<std::uint64_t, std::chrono::steady_clock::time_point> gaps;

  /// Frees the place of a nonce: it was not used, or nobody waits for it any more.
  void release(std::uint64_t nonce);
  /// Returns how many nonces may be active: what the node keeps up with, from 1 to `in_flight`.
  std::size_t places(std::int64_t in_flight) const;
  /// Notes that the node refuses the transaction with this nonce, or has forgotten it.
  void fall_back(std::uint64_t nonce);
  /// Notes that the chain has used up all nonces below `count`.
  void used_up(std::uint64_t count);

  /// Whether the node takes transactions only in the order of their nonces.
  bool keeps_order = false;
  /// Notes how far the transaction with this nonce is. It never goes back.
  void note(std::uint64_t nonce, Progress progress);
  /// Returns whether the node does not have the transaction before this one yet, and another call
  /// sees to that.
  bool is_behind(std::uint64_t nonce) const;
  /// Returns whether the transaction must not be sent yet: it would reach the node before the one
  /// before it, or in vain.
  bool must_wait(std::uint64_t nonce) const;
  /// Cancels `turn` when the transaction before this one makes progress. Null: forgets that.
  void wake_behind(std::uint64_t nonce, CancelPtr turn);
  /// Throws `reason` in all calls that wait for a nonce, except the leader.
  void stop(const Error& reason);

 private:
  /// Wakes the first that waits, if nobody leads.
  void wake();
  /// Cancels what wake_behind() was given for the nonce behind this one.
  void wake_next(std::uint64_t nonce);

  Loop& loop_;
  std::list<Ticket*> waiting_;
  std::set<Ticket*> given_;
  Pace pace_;
  std::map<std::uint64_t, CancelPtr> behind_;  ///< by nonce
  Ticket* leader_ = nullptr;
  Latch returned_;  ///< open when a call that was given a nonce has left
};

/// Returns the session's queue for `sender`, 20 bytes, at the call's node. Another handle or URL of
/// the same chain has its own.
std::shared_ptr<SenderQueue> queue_of(Call& call, const std::string& sender);

}  // namespace runbook::eth
