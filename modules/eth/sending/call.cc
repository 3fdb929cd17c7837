#include "modules/eth/sending/call.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/store/shared_store.h"
#include "modules/eth/nonces/chain_instance.h"
#include "modules/eth/nonces/other_urls.h"
#include "modules/eth/nonces/take_nonce.h"
#include "modules/eth/sending/gas.h"
#include "modules/eth/sending/replaced_payments.h"
#include "modules/eth/sending/result.h"
#include "modules/eth/sending/watch.h"
#include "modules/eth/transactions/handle_fees.h"
#include "modules/eth/transactions/signer.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kReplacedPoll{1'000};

Error not_sent(const TransactionIntent& intent, const std::string& why) {
  Error error(Code::transaction_refused,
              fmt::format("not sent: nonce {} of {} was rejected: {}", intent.nonce,
                          checksum_address(intent.sender), why));
  return error.with_effect(EffectDone::none);
}

/// The call has its nonce's place in flight until it ends.
struct Place {
  std::shared_ptr<SenderQueue> queue;
  const TransactionIntent& intent;
  ~Place() { queue->release(intent.nonce); }
};

/// With the next nonce of the sender, at what gas costs now. REQUIRES: the call has said what it
/// wants on the chain in `intent`.
Task<TransactionIntent> signed_intent(Call& call, KnownChain chain, SenderQueue::Ticket& ticket,
                                      Account account, TransactionIntent intent) {
  const FeeLimits limits = fee_limits_of(call);
  const Bigint gas(static_cast<std::int64_t>(intent.gas));
  FeeData market = co_await chain.client.fee_data(call.cancel());
  first_fees(market, gas, limits);  // refused before a nonce is taken
  intent.nonce = co_await take_nonce(call, chain, ticket, intent.sender);
  std::exception_ptr failure;
  try {
    market = co_await chain.client.fee_data(call.cancel());
    const Head head = co_await chain.client.recent_head(call.cancel());
    intent.head = head.number;
    Fees fees = first_fees(market, gas, limits);
    if (ticket.offered()) {  // as much again where no more is allowed: a node may have lost the old
      fees = bumped_fees(*ticket.offered(), market, gas, limits).value_or(*ticket.offered());
      fees = limited_fees(std::move(fees), intent.gas, limits);
    }
    Alternative alternative =
        co_await signed_alternative(call, account, chain.client, intent, fees, call.cancel());
    intent.alternatives.clear();
    intent.alternatives.push_back(std::move(alternative));
  } catch (...) {
    failure = std::current_exception();
  }
  co_await ticket.wait_for_others();  // they have nonces under the lease of this call
  if (failure) {
    ticket.queue()->release(intent.nonce);
    std::rethrow_exception(failure);
  }
  co_return intent;
}

/// Returns whether one transaction of the sender can displace all of `pending`.
bool share_one_nonce(const std::vector<TransactionIntent>& pending, const std::string& sender) {
  return std::ranges::all_of(pending, [&](const TransactionIntent& one) {
    return one.sender == sender && one.nonce == pending.front().nonce;
  });
}

/// Every payment gets its nonce here. One that replaces an abandoned payment adopts that if it was
/// mined, and is otherwise signed with the same nonce, or after that nonce is used.
Task<TransactionIntent> signed_or_adopted(Call& call, KnownChain chain, SenderQueue::Ticket& ticket,
                                          Account account, TransactionIntent intent,
                                          const TransactionRequest& request) {
  Clock& clock = call.host().loop.clock();
  const auto deadline = clock.steady() + transaction_timeout(call);
  for (bool has_waited = false;; has_waited = true) {
    ReplacedPayments replaced = co_await take_replaced(call, chain, intent, request.is_remainder);
    if (has_waited && (replaced.adopted || replaced.pending.empty())) {
      call.waits({}, 0);
    }
    if (replaced.adopted) {
      co_return std::move(*replaced.adopted);
    }
    if (intent.gas == 0) {
      intent.gas = co_await gas_for(call, chain.client, intent, request);
      if (account.key == nullptr) {
        const Head head = co_await chain.client.recent_head(call.cancel());
        intent.gas = own_gas(intent, head.gas_limit);
      }
    }
    if (replaced.pending.empty()) {
      break;
    }
    const TransactionIntent& old = replaced.pending.front();
    const bool must_void = !does_the_same(old, intent) &&
                           is_outbid_only_by_voiding(old.newest().fees, fee_limits_of(call));
    if (!must_void && share_one_nonce(replaced.pending, intent.sender)) {
      const bool has_nonce = co_await retake_nonce(call, chain, ticket, intent.sender, old.nonce);
      if (has_nonce) {
        break;
      }
    }
    if (has_waited && clock.steady() >= deadline) {
      stop_for_pending(call, old);
    }
    call.waits(fmt::format("nonce {} of an abandoned transaction must be used first", old.nonce),
               0);
    co_await void_unwanted(call, chain);
    co_await chain.client.tick(kReplacedPoll, call.cancel());
  }
  co_return co_await signed_intent(call, chain, ticket, std::move(account), std::move(intent));
}

/// Somebody else used up the nonce, and nothing of ours happened: the same for another nonce.
Task<TransactionIntent> signed_anew(Call& call, KnownChain chain, Account account,
                                    TransactionIntent intent, const TransactionRequest& request,
                                    std::string reason) {
  SenderQueue::Ticket ticket(queue_of(call, intent.sender));  // until the new intent is durable
  intent.reason = reason;
  intent = co_await signed_or_adopted(call, chain, ticket, std::move(account), std::move(intent),
                                      request);
  Json amended = intent_json(intent);
  co_await call.amend(std::move(amended));
  call.log(Stream::err,
           fmt::format("{}; signed a new transaction: {}", reason, intent_text(intent)));
  co_return intent;
}

/// It happened: what cannot be read of it now, a probe reads later.
Task<Json> result_on_chain(Call& call, ChainClient& client, TransactionIntent intent,
                           Json receipt) {
  try {
    co_return co_await result_of(call, client, std::move(intent), std::move(receipt));
  } catch (Error& error) {
    if (error.code != Code::transaction_reverted) {
      error.effect = EffectDone::unknown;
    }
    throw;
  }
}

}  // namespace

std::chrono::milliseconds transaction_timeout(const Call& call) {
  return call.duration_or("timeout", std::chrono::minutes(10));
}

Error open_error(const TransactionIntent& intent, const std::string& text) {
  Error error(Code::transaction_open, text.empty() ? intent_text(intent) : text);
  error.detail = {{"hash", intent.newest().hash}, {"nonce", intent.nonce}};
  return error.with_effect(EffectDone::unknown);
}

Error refused_error(const std::string& subject, const std::string& why) {
  return Error(Code::transaction_refused, fmt::format("{}: {}", subject, why))
      .with_effect(EffectDone::none);
}

Json transaction_identity(Call& call, const TransactionRequest& request) {
  return {{"to", request.to.empty() ? Json() : Json(checksum_address(request.to))},
          {"value", request.value.text()},
          {"data", "0x" + to_hex(request.data)},
          {"sender", checksum_address(sender_of(call))},
          {"chain", call.text_or("chain", "chain")}};
}

Task<Intent> prepare_transaction(Call& call, TransactionRequest request) {
  SenderQueue::Ticket ticket(queue_of(call, sender_of(call)));
  KnownChain chain = co_await chain_of(call);
  co_return co_await prepare_transaction(call, chain, ticket, std::move(request));
}

TransactionIntent intent_of_request(const TransactionRequest& request, const KnownChain& chain,
                                    const std::string& sender) {
  TransactionIntent intent;
  intent.chain = chain.identity;
  intent.sender = sender;
  intent.to = request.to;
  intent.value = request.value;
  intent.data = request.data;
  intent.name = request.name;
  return intent;
}

Task<Intent> prepare_transaction(Call& call, KnownChain chain, SenderQueue::Ticket& ticket,
                                 TransactionRequest request) {
  require_state_key(call.host().shared_store, "a signed transaction");
  const Account account = co_await account_of(call);
  TransactionIntent intent = intent_of_request(request, chain, account.address);
  co_await bind_to_url(call, chain.client, intent);
  intent.own = call.own_bytes();
  record_fee_source(call, intent);
  if (request.is_remainder && intent.instance.empty()) {
    intent.instance = co_await chain_instance(call, chain.client);
  }
  intent = co_await signed_or_adopted(call, chain, ticket, account, std::move(intent), request);
  Intent prepared{.data = intent_json(intent),
                  .resource = account_resource(intent.chain, intent.sender)};
  co_return prepared;
}

Task<Json> run_transaction(Call& call, TransactionRequest request) {
  TransactionIntent intent = read_intent(call.intent());
  const Place place{queue_of(call, intent.sender), intent};
  auto deadline = call.host().loop.clock().steady() + transaction_timeout(call);
  place.queue->deadlines[intent.nonce] = deadline;
  KnownChain chain = co_await chain_of_intent(call, intent.chain);
  const Account account = co_await account_of(call);
  for (;;) {
    TransactionWatch watch(call, chain, intent, account, TransactionWatch::Begin::send);
    const Verdict verdict = co_await watch.outcome(deadline);
    switch (verdict.kind) {
      case Verdict::Kind::done:
        co_return co_await result_on_chain(call, chain.client, watch.intent(), verdict.receipt);
      case Verdict::Kind::reverted: {
        // g++ 12 frees twice what a co_await within a throw gives.
        const Error reverted =
            co_await revert_of(call, chain.client, watch.intent(), verdict.receipt, request);
        throw reverted;
      }
      case Verdict::Kind::refused:
        place.queue->stop(not_sent(intent, verdict.text));
        throw refused_error(request.subject, verdict.text);
      case Verdict::Kind::taken:
        place.queue->release(intent.nonce);
        intent = co_await signed_anew(call, chain, account, intent, request, verdict.text);
        if (account.key == nullptr) {  // the signature may have taken minutes
          deadline = call.host().loop.clock().steady() + transaction_timeout(call);
        }
        place.queue->deadlines[intent.nonce] = deadline;
        continue;
      default:
        place.queue->deadlines[intent.nonce] = call.host().loop.clock().steady();
        throw open_error(watch.intent(), verdict.text);
    }
  }
}

}  // namespace runbook::eth
