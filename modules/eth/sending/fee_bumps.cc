// The members of TransactionWatch that replace a transaction at a higher fee.

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/log.h"
#include "engine/store/shared_store.h"
#include "modules/eth/sending/watch.h"
#include "modules/eth/transactions/handle_fees.h"
#include "modules/eth/transactions/log_line.h"
#include "modules/eth/transactions/signer.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kBumpAfter{15'000};
constexpr std::uint64_t kBumpBlocks = 3;
constexpr std::chrono::milliseconds kOverlooked{30'000};
constexpr int kMostSignerBumps = 4;
constexpr std::chrono::milliseconds kBumpPoll{1'000};

/// Withdraws a request to the signer once the nonce is used. Ends when `request` is cancelled.
Task<void> withdraw_when_mined(ChainClient& client, TransactionIntent intent, CancelPtr request) {
  const std::string sender = "0x" + to_hex(intent.sender);
  while (!request->requested()) {
    try {
      co_await client.tick(kBumpPoll, request);
      const std::uint64_t count = co_await client.count(sender, "latest", request);
      if (count > intent.nonce) {
        request->request(CancelReason::sibling);
      }
    } catch (const Cancelled&) {
      co_return;
    } catch (const Error& error) {
      log_debug(error.message);  // the watch reports it if it persists
    }
  }
}

/// Returns nullopt if the nonce is used before the signer responds.
Task<std::optional<Alternative>> sign_unless_mined(Call& call, Account account, ChainClient& client,
                                                   TransactionIntent intent, Fees fees) {
  const CancelPtr request = call.cancel()->child();
  if (account.key == nullptr) {
    call.host().loop.spawn(withdraw_when_mined(client, intent, request));
  }
  std::optional<Alternative> alternative;
  try {
    alternative = co_await signed_alternative(call, account, client, intent, fees, request);
  } catch (const Cancelled&) {
    if (call.cancel()->requested()) {
      throw;
    }
    call.waits({}, 0);
  } catch (const Error&) {
    request->request(CancelReason::sibling);
    throw;
  }
  request->request(CancelReason::sibling);
  co_return alternative;
}

}  // namespace

bool TransactionWatch::may_bump() const {
  const SenderQueue::BumpRequests& requests = queue_->bump_requests[intent_.nonce];
  const bool is_due =
      answer_ == SendAnswer::underpriced || call_.host().loop.clock().steady() >= requests.next;
  return !requests.has_failed &&
         (!call_.has("signer") || (is_due && requests.count < kMostSignerBumps));
}

// The lowest first: nothing behind it is mined before. While no block is made no fee helps; but a
// node that mines on demand can overlook one that it has, until it gets another (anvil 1.7 under
// load). So there is one higher fee for each block at which the chain stands still.
bool TransactionWatch::wants_bump(std::uint64_t count) const {
  if (!account_ || count != intent_.nonce) {
    return false;
  }
  if (answer_ == SendAnswer::underpriced) {
    return true;
  }
  const bool below_base =
      view_.head.base_fee && *view_.head.base_fee > intent_.newest().fees.most();
  if (below_base) {
    return view_.head.number > wait_.offered_at;
  }
  const auto now = call_.host().loop.clock().steady();
  if (call_.has("signer") && now - wait_.since < kSignerBumpAfter) {
    return false;
  }
  const bool is_raised_here =
      intent_.alternatives.size() > 1 && wait_.offered_at == view_.head.number;
  if (has_it_ && !is_raised_here && now - std::max(wait_.since, queue_->head_since) > kOverlooked) {
    return true;
  }
  return now - wait_.since > kBumpAfter && view_.head.number >= wait_.offered_at + kBumpBlocks;
}

Task<std::optional<Alternative>> TransactionWatch::higher(TransactionIntent transaction) {
  FeeData market = co_await client_.fee_data(call_.cancel());
  if (view_.head.base_fee) {
    market.base_fee = view_.head.base_fee;
  }
  const FeeLimits limits = fee_limits_of(call_);
  const Bigint gas(static_cast<std::int64_t>(transaction.gas));
  const std::optional<Fees> fees = bumped_fees(transaction.newest().fees, market, gas, limits);
  is_limited_ = !fees;
  if (!fees) {
    say("not mined, and the fees option prevents a higher fee" + recorded_limit_note(call_));
    co_return std::nullopt;
  }
  require_state_key(call_.host().shared_store, "a signed transaction");
  if (call_.has("signer")) {
    call_.announce(fmt::format("nonce {} is not mined: asking the signer to raise its fee to {}",
                               transaction.nonce, fees_text(*fees)));
  }
  SenderQueue::BumpRequests& requests = queue_->bump_requests[transaction.nonce];
  std::optional<Alternative> alternative;
  try {
    alternative = co_await sign_unless_mined(call_, *account_, client_, transaction, *fees);
  } catch (const Error& error) {
    if (!is_signer_error(error)) {
      throw;
    }
    requests.has_failed = !error.transient;
    call_.announce(error.message + "; still waiting for the earlier transaction");
  }
  ++requests.count;
  requests.next = call_.host().loop.clock().steady() + kSignerBumpAfter;
  co_return alternative;
}

// Durable before it is sent.
Task<bool> TransactionWatch::bump() {
  std::optional<Alternative> alternative = co_await higher(intent_);
  if (!alternative) {
    co_return false;
  }
  intent_.alternatives.push_back(std::move(*alternative));
  Json amended = intent_json(intent_);
  co_await call_.amend(std::move(amended));
  log_or_show(call_, fmt::format("raised the fee: {}", intent_text(intent_)));
  made_ = call_.host().loop.clock().steady();
  wait_.offered_at = view_.head.number;
  wait_.since = made_;
  answer_ = SendAnswer::accepted;
  has_it_ = false;
  co_return true;
}

}  // namespace runbook::eth
