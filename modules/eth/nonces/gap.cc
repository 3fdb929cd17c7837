#include "modules/eth/nonces/gap.h"

#include <algorithm>

#include "modules/eth/nonces/account_nonces.h"
#include "modules/eth/nonces/chain_instance.h"
#include "modules/eth/transactions/signer.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kGapAfter{3'000};
constexpr std::chrono::milliseconds kGapPatience{10'000};

struct GivesBack {
  Call& call;
  ~GivesBack() { call.give_back_leases(); }
};

}  // namespace

Task<void> NonceGap::fill(SenderQueue& queue, const TransactionIntent& waiting,
                          std::uint64_t count) {
  const auto now = call_.host().loop.clock().steady();
  auto& since = queue.waits.at(waiting.nonce).gap_since;
  const auto first = queue.active.lower_bound(count);
  const bool another_sees_to_it = first != queue.active.end() && first->first < waiting.nonce;
  if (count >= waiting.nonce || another_sees_to_it) {
    since.reset();
    co_return;
  }
  // Otherwise a call with a short timeout would give up in every session before it fills the gap.
  const auto delay = std::min(kGapAfter, call_.duration_or("timeout", kGapAfter * 3) / 3);
  const bool is_due = since && now - *since >= delay;
  since = is_due ? now : since.value_or(now);
  if (!is_due) {
    co_return;
  }
  AccountNonces nonces(call_, chain_, waiting.sender, account_);
  co_await nonces.read();
  if (account_ && (nonces.first_unwanted() || nonces.has_gap())) {
    std::string resource = account_resource(waiting.chain, waiting.sender);
    co_await lease_account(call_, chain_.client, resource, kGapPatience);
    const GivesBack lease{call_};
    co_await nonces.read();
    try {
      co_await nonces.void_unwanted(std::nullopt);
      if (nonces.has_gap()) {
        co_await nonces.fill_gap(waiting.newest().fees);
      }
    } catch (const Error& error) {
      if (is_signer_error(error) && !error.transient) {
        call_.announce(error.message);
        queue.deadlines[waiting.nonce] = now;  // it cannot be mined, so probes stop waiting
      }
      throw;
    }
  }
  co_await nonces.send_again(queue, waiting.nonce);
}

}  // namespace runbook::eth
