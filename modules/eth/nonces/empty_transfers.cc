// The members of AccountNonces that use up a nonce with an empty transfer.

#include <fmt/format.h>

#include <algorithm>

#include "engine/store/shared_store.h"
#include "modules/eth/nonces/account_nonces.h"
#include "modules/eth/nonces/other_urls.h"
#include "modules/eth/transactions/handle_fees.h"
#include "modules/eth/transactions/log_line.h"
#include "modules/eth/transactions/nonce_use.h"
#include "modules/eth/transactions/send_newest.h"

namespace runbook::eth {

namespace {

using State = SignedTransactions::State;

constexpr std::chrono::milliseconds kGapAge{3'000};
constexpr int kMostRaises = 8;  // an eighth more each time: two and a half times as much
constexpr std::uint64_t kGasOfRefusing = 100'000;  // of an account with code: reverting is enough

/// Returns whether a node has the transfer, but cannot mine it at the present base fee.
Task<bool> is_parked(ChainClient& client, SendResult sent, Fees fees, CancelPtr cancel) {
  if (!sent.is_in_pool() || sent.is_earlier) {
    co_return false;
  }
  const Head head = co_await client.recent_head(std::move(cancel));
  co_return head.base_fee&& fees.most() < *head.base_fee;
}

}  // namespace

Task<void> AccountNonces::void_unwanted(std::optional<std::uint64_t> spared) {
  const std::set<std::uint64_t> nonces = taken();
  for (auto nonce = nonces.rbegin(); nonce != nonces.rend(); ++nonce) {
    if (*nonce != spared && is_free_of_owner(*nonce)) {
      Fees offered = most_offered(*nonce);
      const bool is_first = find(*nonce, State::empty) == nullptr;
      co_await take_with_nothing(*nonce, offered, is_first);
    }
  }
}

Task<void> AccountNonces::void_lost(std::uint64_t nonce) {
  if (nonce >= counted_ && find(nonce, State::left) != nullptr &&
      find(nonce, State::open) == nullptr && find(nonce, State::paid) == nullptr) {
    Fees offered = most_offered(nonce);
    const bool is_first = find(nonce, State::empty) == nullptr;
    co_await take_with_nothing(nonce, offered, is_first);
  }
}

const TransactionIntent* AccountNonces::empty_transfer_with(std::uint64_t nonce) const {
  const SignedTransactions* empty = find(nonce, State::empty);
  return empty == nullptr ? nullptr : &empty->intent;
}

Task<void> AccountNonces::fill_gap(Fees fees) {
  co_await take_with_nothing(latest_, fees, false);
  const std::string text =
      fmt::format("nonce {} is unused: filling the gap with a zero-value transfer", latest_);
  log_or_show(call_, text);
}

bool AccountNonces::has_gap() const {
  const std::set<std::uint64_t> nonces = taken();
  const bool is_anybodys = nonces.contains(latest_) && find(latest_, State::left) == nullptr;
  return !is_anybodys && counted_ <= latest_ && nonces.upper_bound(latest_) != nonces.end();
}

// The node may have forgotten what somebody else has sent, who sends it again.
Task<void> AccountNonces::fill_old_gap(SenderQueue& queue) {
  if (!has_gap()) {
    co_return;
  }
  const auto now = call_.host().loop.clock().steady();
  if (now - queue.gaps.try_emplace(latest_, now).first->second >= kGapAge) {
    co_await fill_gap(most_offered(*taken().upper_bound(latest_)));
  }
}

// What is raised is durable before it is sent. Where no higher fee is possible, the old one is
// offered, as far as the limits allow: a node that has lost the other bytes takes it.
Task<void> AccountNonces::take_with_nothing(std::uint64_t nonce, Fees offered, bool outbids) {
  TransactionIntent empty;
  if (const SignedTransactions* known = find(nonce, State::empty)) {
    empty = known->intent;
    if (!empty.newest().encrypted.empty() && nonce < counted_) {
      co_return;  // the node has a transaction with this nonce, so the bytes are not needed
    }
  } else {
    empty = co_await empty_transfer(nonce);
    if (outbids) {
      const std::optional<Fees> more = co_await raised(offered, empty.gas);
      offered = more.value_or(offered);
    }
    co_await keep_signed(empty, offered);
  }
  const bool is_ours = is_given_up(nonce);  // what others sent is not outbid
  for (int raises = 0; raises < kMostRaises; ++raises) {
    const SendResult sent = co_await send_newest(client_, empty, call_.cancel());
    const Fees fees = empty.newest().fees;
    const bool is_outbid = is_ours && sent.answer == SendAnswer::occupied;
    const bool waits_for_fee = co_await is_parked(client_, sent, fees, call_.cancel());
    if (sent.answer != SendAnswer::underpriced && !is_outbid && !waits_for_fee) {
      co_return;
    }
    const Fees& to_beat = is_outbid && offered.most() > fees.most() ? offered : fees;
    const std::optional<Fees> more = co_await raised(to_beat, empty.gas);
    if (!more) {
      warn_of_limited_transfer(call_, empty);
      co_return;
    }
    co_await keep_signed(empty, *more);
  }
}

Task<TransactionIntent> AccountNonces::empty_transfer(std::uint64_t nonce) {
  TransactionIntent empty;
  empty.chain = identity_;
  empty.sender = sender_;
  empty.nonce = nonce;
  empty.to = sender_;
  const Digest own = sha256(fmt::format("{}\n{}", call_.host().run_id, nonce));
  empty.own = {own.begin(), own.end()};  // what wallets cancel with has no such bytes
  co_await bind_to_url(call_, client_, empty);
  const Head head = co_await client_.recent_head(call_.cancel());
  empty.head = head.number;
  std::vector<JsonRpcCall> calls = {{"eth_estimateGas", Json::array({node_transaction(empty)})}};
  const std::vector<JsonRpcAnswer> answers =
      co_await client_.ask_all(std::move(calls), call_.cancel());
  const JsonRpcAnswer& estimate = answers.front();
  empty.gas = estimate.error.is_null() ? gas_of(node_number(estimate.result), head.gas_limit)
                                       : kGasOfRefusing;
  if (account_->key == nullptr) {
    empty.gas = std::max(empty.gas, kEmptyTransferGas);
  }
  co_return empty;
}

Task<std::optional<Fees>> AccountNonces::raised(Fees offered, std::uint64_t gas) {
  const FeeData market = co_await client_.fee_data(call_.cancel());
  const FeeLimits limits = empty_transfer_limits(fee_limits_of(call_));
  co_return bumped_fees(offered, market, Bigint(static_cast<std::int64_t>(gas)), limits);
}

Task<void> AccountNonces::keep_signed(TransactionIntent& empty, Fees fees) {
  require_state_key(call_.host().shared_store, "a signed transaction");
  fees = limited_fees(fees, empty.gas, empty_transfer_limits(fee_limits_of(call_)));
  if (account_->key == nullptr) {
    call_.announce(fmt::format(
        "asking the signer for a zero-value transfer to its own address, to {} nonce {} ({})",
        is_given_up(empty.nonce) ? "cancel the transaction with" : "fill the unused", empty.nonce,
        fees_text(fees)));
  }
  Alternative alternative =
      co_await signed_alternative(call_, *account_, client_, empty, fees, call_.cancel());
  empty.alternatives.push_back(std::move(alternative));
  SignedNonce kept{.account = resource_,
                   .nonce = empty.nonce,
                   .state = SignedNonce::State::empty,
                   .run = call_.host().run_id,
                   .call = 0,
                   .step = {},
                   .intent = intent_json(empty).dump()};
  co_await call_.keep_nonce(std::move(kept));
  Entries& entries = by_nonce_[empty.nonce];
  std::erase_if(entries, [](const SignedTransactions& one) { return one.state == State::empty; });
  entries.push_back({State::empty, call_.host().run_id, 0, {}, empty});
}

}  // namespace runbook::eth
