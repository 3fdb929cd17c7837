#include "modules/eth/sending/watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "modules/eth/chain/newest_receipt.h"
#include "modules/eth/nonces/account_nonces.h"
#include "modules/eth/nonces/nonce_user.h"
#include "modules/eth/transactions/handle_fees.h"
#include "modules/eth/transactions/nonce_use.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kFirstLook{5};
constexpr std::chrono::milliseconds kLongestLook{1'000};
constexpr std::chrono::milliseconds kFirstSendPause{1'000};
constexpr std::chrono::milliseconds kLongestSendPause{15'000};
constexpr std::chrono::milliseconds kStandsStill{5'000};
constexpr int kMostSearches = 5;
/// After the deadline: enough to prove the use of a nonce, find its transaction, and check the
/// receipt.
constexpr int kMostLateLooks = 5;

/// The node takes it later.
bool comes_later(SendAnswer answer) {
  return answer == SendAnswer::too_high || answer == SendAnswer::later;
}

SenderQueue::Wait new_wait(Call& call, const TransactionIntent& intent) {
  return {.offered_at = intent.head, .since = call.host().loop.clock().steady()};
}

}  // namespace

TransactionWatch::TransactionWatch(Call& call, KnownChain chain, TransactionIntent intent,
                                   std::optional<Account> account, Begin begin)
    : call_(call),
      client_(chain.client),
      intent_(std::move(intent)),
      account_(std::move(account)),
      is_wanted_(begin != Begin::only_look),
      queue_(queue_of(call, intent_.sender)),
      wait_(queue_->waits.try_emplace(intent_.nonce, new_wait(call, intent_)).first->second),
      confirmations_(static_cast<std::uint64_t>(
          std::max<std::int64_t>(1, call.integer_or("confirmations", 1)))),
      view_(call, client_, queue_),
      gap_(call, std::move(chain), account_),
      fresh_(begin == Begin::send),
      made_(call.host().loop.clock().steady()),
      send_next_(made_) {
  if (fresh_) {
    wait_ = new_wait(call, intent_);
    queue_->bump_requests[intent_.nonce] = {.next = made_ + kSignerBumpAfter};
  }
}

Task<Verdict> TransactionWatch::outcome(std::chrono::steady_clock::time_point deadline) {
  Loop& loop = call_.host().loop;
  std::chrono::milliseconds pause = kFirstLook;
  is_early_ = fresh_ && queue_->must_wait(intent_.nonce);
  if (is_early_) {
    send_next_ = made_ + (queue_->keeps_order ? kLongestSendPause : kFirstSendPause);
  }
  bool sends = is_early_ ? co_await wait_for_turn(kFirstSendPause) : fresh_;
  bool has_announced_failure = false;
  int late_looks = 0;
  for (;;) {
    std::optional<Error> failure;  // a coroutine cannot wait inside a handler
    std::optional<Verdict> verdict;
    const std::size_t known_hashes = intent_.alternatives.size();
    try {
      if (std::exchange(sends, false)) {
        verdict = co_await send();
      }
      if (!verdict) {
        verdict = co_await turn();
      }
    } catch (const Error& error) {
      failure = error;
    }
    if (verdict) {
      co_return *verdict;
    }
    if (failure && failure->code == Code::state_key_missing) {
      throw failure->with_effect(EffectDone::unknown);
    }
    if (failure) {
      say(failure->message);
      if (said_ == why_ && !std::exchange(has_announced_failure, true)) {
        call_.announce(why_ + "; still trying");
      }
    }
    const bool is_proving = !failure && (view_.prove_at || view_.check_at || view_.consumed_at ||
                                         intent_.alternatives.size() > known_hashes);
    const bool is_late =
        loop.clock().steady() >= deadline && (!is_proving || ++late_looks > kMostLateLooks);
    if (is_late || (failure && !failure->transient)) {
      Verdict open{.kind = Verdict::Kind::open, .receipt = nullptr, .text = why_};
      co_return open;
    }
    sends = co_await wait_for_turn(pause);
    pause = std::min(pause * 2, kLongestLook);
  }
}

Task<bool> TransactionWatch::wait_for_turn(std::chrono::milliseconds pause) {
  if (!is_early_) {
    co_await client_.tick(pause, call_.cancel());
    co_return false;
  }
  bool is_woken = true;
  while (is_woken && queue_->must_wait(intent_.nonce)) {
    is_woken = false;
    const CancelPtr turn = call_.cancel()->child();
    queue_->wake_behind(intent_.nonce, turn);
    try {
      co_await client_.tick(pause, turn);
    } catch (const Cancelled&) {
      is_woken = true;
    }
    queue_->wake_behind(intent_.nonce, nullptr);
    if (call_.cancel()->requested()) {
      throw Cancelled(call_.cancel()->reason());
    }
  }
  co_return is_woken;
}

Task<std::optional<Verdict>> TransactionWatch::turn() {
  const ChainObservation seen = co_await view_.look(intent_);
  Finding finding = settle(intent_.nonce, confirmations_, seen);
  co_return co_await judge(std::move(finding), seen.count);
}

Task<std::optional<Verdict>> TransactionWatch::judge(Finding finding,
                                                     std::optional<std::uint64_t> count) {
  using Kind = Finding::Kind;
  Verdict verdict{.kind = Verdict::Kind::done, .receipt = finding.receipt, .text = {}};
  if (finding.kind != Kind::pending && finding.kind != Kind::ask_again) {
    queue_->used_up(intent_.nonce + 1);
  }
  switch (finding.kind) {
    case Kind::reverted:
      verdict.kind = Verdict::Kind::reverted;
      [[fallthrough]];
    case Kind::done:
      co_await record_receipt(call_, client_, finding.receipt);
      co_return verdict;
    case Kind::pending:
      co_return co_await pending(*count);
    case Kind::prove:
      view_.prove_at = view_.head.number;
      co_return std::nullopt;
    case Kind::check:
      view_.check_at = node_number(finding.receipt.at("blockNumber"));
      co_return std::nullopt;
    case Kind::deepening:
      note_depth(finding);
      co_return std::nullopt;
    case Kind::foreign:
      co_return co_await used_by_another(*view_.consumed_at);
    case Kind::ask_again:
      say("nodes disagree on whether the transaction was mined");
      break;
  }
  co_return std::nullopt;
}

// A chain that mines on demand only makes no block by itself.
void TransactionWatch::note_depth(const Finding& finding) {
  if (finding.depth == 0) {
    say("the node has returned a receipt, but does not have its block yet");
    return;
  }
  const bool stands = call_.host().loop.clock().steady() - queue_->head_since > kStandsStill;
  say(fmt::format("{} of {} confirmations{}", finding.depth, confirmations_,
                  stands ? fmt::format("; the chain has stalled at block {}. A node that mines on "
                                       "demand produces no further blocks: set confirmations = 1, "
                                       "or configure the node to mine at a fixed interval",
                                       view_.head.number)
                         : ""));
}

void TransactionWatch::say(std::string why) {
  why_ = fmt::format("{}: {}", intent_text(intent_), why);
  if (call_.host().loop.clock().steady() - made_ > kStandsStill && why_ != said_) {
    said_ = why_;
    call_.log(Stream::err, why_);
  }
}

Task<std::optional<Verdict>> TransactionWatch::pending(std::uint64_t count) {
  say(count < intent_.nonce
          ? fmt::format("not mined; waiting for nonce {} of the same sender", count)
      : refusal_.empty() ? "not mined"
                         : "not mined; the node reports: " + refusal_);
  warn_if_above_limits(call_, intent_);
  if (!is_wanted_) {
    Verdict open{.kind = Verdict::Kind::open, .receipt = nullptr, .text = why_};
    co_return open;
  }
  // A higher fee cannot overcome a refusal, and may be its cause. So the node is asked first.
  const bool is_due = may_bump() && wants_bump(count);
  if (is_due && !is_refused_.has_value()) {
    std::optional<Verdict> verdict = co_await send();
    if (verdict) {
      co_return verdict;
    }
  }
  if (is_due && !is_refused_.value_or(true) && co_await bump()) {
    say("not mined");  // with the new hash
    co_return co_await send();
  }
  co_await gap_.fill(*queue_, intent_, count);
  const bool soon = (is_early_ || comes_later(answer_)) && !queue_->must_wait(intent_.nonce);
  if (!soon && call_.host().loop.clock().steady() < send_next_) {
    co_return std::nullopt;
  }
  co_return co_await send();
}

Task<std::optional<Verdict>> TransactionWatch::send() {
  const bool fresh = std::exchange(fresh_, false);  // an answer that is lost may have been a yes
  const bool was_behind = queue_->is_behind(intent_.nonce);
  queue_->note(intent_.nonce, SenderQueue::Progress::sent);
  const SendResult sent = co_await send_newest(client_, intent_, call_.cancel());
  note_answer(sent, was_behind);
  fresh_ = fresh;
  send_pause_ = std::clamp(send_pause_ * 2, kFirstSendPause, kLongestSendPause);
  send_next_ = call_.host().loop.clock().steady() + (is_early_ ? kLongestSendPause : send_pause_);
  if (sent.answer == SendAnswer::refused) {
    co_return co_await refused(sent);
  }
  if (sent.answer == SendAnswer::underpriced) {
    if (!is_limited_) {
      say("the node requires a higher fee: " + sent.message);
    }
    co_return std::nullopt;
  }
  if (sent.answer == SendAnswer::open) {
    say("the node did not confirm that it received the transaction: " + sent.message);
  }
  fresh_ = fresh_ && sent.answer != SendAnswer::accepted && sent.answer != SendAnswer::known &&
           sent.answer != SendAnswer::open;
  if (!sent.hash.empty() && intent_.newest().hash.empty()) {
    intent_.alternatives.back().hash = sent.hash;
    if (account_) {
      Json amended = intent_json(intent_);
      co_await call_.amend(std::move(amended));
    }
  }
  co_return std::nullopt;
}

// What the node forgets, and what it refuses although it has the one before it, is too much for it.
void TransactionWatch::note_answer(const SendResult& sent, bool was_behind) {
  answer_ = sent.answer;
  refusal_ = sent.message;
  is_early_ = comes_later(answer_) && was_behind;
  queue_->keeps_order = queue_->keeps_order || (is_early_ && answer_ == SendAnswer::too_high);
  const bool has_forgotten = has_it_ && answer_ == SendAnswer::accepted;
  const bool is_too_many =
      answer_ == SendAnswer::later || (answer_ == SendAnswer::too_high && !was_behind);
  if (is_too_many || has_forgotten) {
    queue_->fall_back(intent_.nonce);
  }
  has_it_ = sent.is_in_pool();
  is_refused_ = answer_ == SendAnswer::refused || sent.is_earlier;
  if (has_it_ || answer_ == SendAnswer::open) {
    queue_->note(intent_.nonce, SenderQueue::Progress::taken);
  }
}

// Some nodes answer a transaction that reverts with an error, and have mined it (Hardhat).
Task<std::optional<Verdict>> TransactionWatch::refused(SendResult sent) {
  say("the node rejects the transaction: " + sent.message);
  const std::string& hash = intent_.newest().hash;
  std::vector<JsonRpcCall> calls = {
      {"eth_getTransactionCount", Json::array({"0x" + to_hex(intent_.sender), "latest"})}};
  if (!hash.empty()) {
    calls.push_back({"eth_getTransactionByHash", Json::array({hash})});
  }
  const std::vector<JsonRpcAnswer> answers =
      co_await client_.ask_all(std::move(calls), call_.cancel());
  const bool unknown = std::ranges::all_of(answers, [](const JsonRpcAnswer& answer) {
    return answer.error.is_null() && !answer.result.is_object();
  });
  const bool is_final = sent.is_invalid || (fresh_ && intent_.alternatives.size() == 1);
  if (!is_final || !unknown || node_number(answers[0].result) > intent_.nonce) {
    co_return std::nullopt;
  }
  Verdict verdict{.kind = Verdict::Kind::refused, .receipt = nullptr, .text = sent.message};
  co_return verdict;
}

Task<std::optional<Verdict>> TransactionWatch::used_by_another(std::uint64_t block) {
  const Json transaction = co_await find_nonce_user(call_, client_, intent_, block);
  Verdict verdict{.kind = Verdict::Kind::lost,
                  .receipt = nullptr,
                  .text = fmt::format("nonce {} was used by a transaction that cannot be found",
                                      intent_.nonce)};
  if (!transaction.is_object()) {
    view_.consumed_at.reset();
    co_return ++wait_.searches < kMostSearches ? std::nullopt : std::optional(verdict);
  }
  const std::string hash = transaction.value("hash", "");
  KnownChain chain{client_, intent_.chain};
  AccountNonces nonces(call_, chain, intent_.sender, std::nullopt);
  co_await nonces.read(intent_.nonce);
  const SignedTransactions* replaced = nonces.unwanted_with(intent_.nonce, hash);
  const NonceUse use = replaced != nullptr && does_the_same(replaced->intent, intent_)
                           ? NonceUse::replaced
                           : judge_nonce_use(intent_, transaction, account_ ? &*account_ : nullptr);
  if (use == NonceUse::ours || use == NonceUse::replaced) {
    if (std::ranges::find(intent_.alternatives, hash, &Alternative::hash) ==
        intent_.alternatives.end()) {
      Alternative other{.raw = {}, .hash = hash, .fees = intent_.newest().fees};
      intent_.alternatives.insert(intent_.alternatives.begin(), std::move(other));
    }
    view_.consumed_at.reset();
    co_return std::nullopt;  // its receipt is looked for from now on
  }
  const std::uint64_t at = node_number(node_text(transaction, "blockNumber"));
  const std::uint64_t depth = view_.head.number >= at ? view_.head.number - at + 1 : 0;
  if (depth < confirmations_) {  // a reorganisation may still bring ours back
    view_.consumed_at.reset();
    say(fmt::format("its nonce was used by {}, which has {} of {} confirmations", hash, depth,
                    confirmations_));
    co_return std::nullopt;
  }
  if (use == NonceUse::unclear) {
    verdict.text = fmt::format(
        "nonce {} was used by {}, an equivalent transaction. It may be a wallet's replacement for "
        "this step's transaction, or a separate transaction from another user of the key",
        intent_.nonce, hash);
    co_return verdict;
  }
  verdict.kind = use == NonceUse::cancelled ? Verdict::Kind::cancelled : Verdict::Kind::taken;
  verdict.text = fmt::format(
      "nonce {} was used by {}, {}", intent_.nonce, hash,
      use == NonceUse::cancelled
          ? "a zero-value transfer to the sender: the transaction was cancelled"
      : replaced != nullptr ? fmt::format("a transaction that step \"{}\" of run {} sent and later "
                                          "abandoned. The abandoned transaction took effect",
                                          replaced->step, replaced->run)
                            : "a transaction from another user of the same key");
  co_return verdict;
}

}  // namespace runbook::eth
