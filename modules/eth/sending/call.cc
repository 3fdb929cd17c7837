#include "modules/eth/sending/call.h"

#include <fmt/format.h>

#include "engine/store/shared_store.h"
#include "modules/eth/nonces/account_nonces.h"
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

constexpr std::chrono::milliseconds kTimeout{std::chrono::minutes(10)};
/// Of a probe, before it says why it is not settled.
constexpr std::chrono::milliseconds kProbePatience{5'000};
constexpr std::chrono::milliseconds kVoidPatience{10'000};

Error not_sent(const TransactionIntent& intent, const std::string& why) {
  Error error(Code::transaction_refused,
              fmt::format("not sent: nonce {} of {} was rejected: {}", intent.nonce,
                          checksum_address(intent.sender), why));
  return error.with_effect(EffectDone::none);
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
  const FeeLimits limits = read_fee_limits(call.options().value("fees", Json()));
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

/// Somebody else used up the nonce, and nothing of ours happened: the same for another nonce.
Task<TransactionIntent> signed_anew(Call& call, KnownChain chain, Account account,
                                    TransactionIntent intent, std::string reason) {
  SenderQueue::Ticket ticket(queue_of(call, intent.sender));  // until the new intent is durable
  intent.reason = std::move(reason);
  intent = co_await signed_intent(call, chain, ticket, std::move(account), std::move(intent));
  Json amended = intent_json(intent);
  co_await call.amend(std::move(amended));
  call.log(Stream::err,
           fmt::format("{}; signed a new transaction: {}", intent.reason, intent_text(intent)));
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

Task<std::optional<Account>> account_if_known(Call& call) {
  if (!has_sender(call) || (call.has("keystore") && !call.has("password"))) {
    co_return std::nullopt;
  }
  co_return co_await account_of(call);
}

/// Looked for until the session has waited as long as the call may; then nobody can tell.
Outcome still_open(Call& call, const TransactionIntent& intent, const std::string& text) {
  const std::shared_ptr<SenderQueue> queue = queue_of(call, intent.sender);
  if (call.host().loop.clock().steady() < queue->deadlines.at(intent.nonce)) {
    return Outcome::in_progress(text.empty() ? intent_text(intent) : text);
  }
  Outcome outcome = Outcome::cannot_tell(text);
  outcome.error = open_error(intent, text).to_json();
  return outcome;
}

/// Nobody wants it any more: its nonce is taken by a transfer of nothing, if there is a key. Until
/// that is mined it may still happen, which the outcome says.
Task<Outcome> voided(Call& call, ChainClient& client, AccountNonces& nonces, bool can_sign,
                     TransactionIntent intent) {
  Outcome outcome = Outcome::not_done();
  outcome.text = may_happen_text(intent);
  const std::shared_ptr<SenderQueue> queue = queue_of(call, intent.sender);
  if (can_sign && !queue->cannot_void) {
    std::string resource = account_resource(intent.chain, intent.sender);
    co_await lease_account(call, client, std::move(resource), kVoidPatience);
    co_await nonces.read(intent.nonce);
    try {
      co_await nonces.void_unwanted(std::nullopt);
      // It is mined when all before it are.
      co_await nonces.send_again(*queue, intent.nonce);
      co_await nonces.fill_old_gap(*queue);
    } catch (const Error& error) {
      if (!is_signer_error(error)) {
        throw;
      }
      call.announce(error.message);
      queue->cannot_void = true;
    }
    call.give_back_leases();
  }
  if (!can_sign || queue->cannot_void) {
    outcome.text += "; no key is available to cancel it";
  } else if (const TransactionIntent* empty = nonces.empty_transfer_with(intent.nonce)) {
    outcome.text += fmt::format(
        "; it will be cancelled when this zero-value transfer with the same nonce is mined: {}",
        intent_text(*empty));
  }
  co_return outcome;
}

}  // namespace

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
  intent.fees_from = fee_source(call);
  std::optional<TransactionIntent> made = co_await take_replaced(call, chain, intent);
  if (!made) {
    intent.gas = co_await gas_for(call, chain.client, intent, request);
    if (account.key == nullptr) {
      const Head head = co_await chain.client.recent_head(call.cancel());
      intent.gas = own_gas(intent, head.gas_limit);
    }
    intent = co_await signed_intent(call, chain, ticket, account, std::move(intent));
    made = co_await take_replaced(call, chain, intent);  // it may have been mined meanwhile
    if (made) {
      ticket.queue()->release(intent.nonce);
    }
  }
  if (made) {
    intent = std::move(*made);
  }
  Intent prepared{.data = intent_json(intent),
                  .resource = account_resource(intent.chain, intent.sender)};
  co_return prepared;
}

Task<Json> run_transaction(Call& call, TransactionRequest request) {
  TransactionIntent intent = read_intent(call.intent());
  const Place place{queue_of(call, intent.sender), intent};
  auto deadline = call.host().loop.clock().steady() + call.duration_or("timeout", kTimeout);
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
        intent = co_await signed_anew(call, chain, account, intent, verdict.text);
        if (account.key == nullptr) {  // the signature may have taken minutes
          deadline = call.host().loop.clock().steady() + call.duration_or("timeout", kTimeout);
        }
        place.queue->deadlines[intent.nonce] = deadline;
        continue;
      default:
        place.queue->deadlines[intent.nonce] = call.host().loop.clock().steady();
        throw open_error(watch.intent(), verdict.text);
    }
  }
}

namespace {

Task<Outcome> examine_transaction(Call& call, TransactionRequest request) {
  const TransactionIntent intent = read_intent(call.intents().back());
  Loop& loop = call.host().loop;
  const auto now = loop.clock().steady();
  const std::shared_ptr<SenderQueue> queue = queue_of(call, intent.sender);
  const auto deadline =
      queue->deadlines.try_emplace(intent.nonce, now + call.duration_or("timeout", kTimeout))
          .first->second;
  KnownChain chain = co_await chain_of_intent(call, intent.chain);
  std::optional<Account> account = co_await account_if_known(call);
  AccountNonces nonces(call, chain, intent.sender, account);
  co_await nonces.read(intent.nonce);
  const bool is_unwanted = nonces.has(SignedTransactions::State::unwanted, intent);
  const bool is_left = nonces.has(SignedTransactions::State::left, intent);
  const bool is_replaced = nonces.has(SignedTransactions::State::replaced, intent);
  const bool only_looks = is_unwanted || is_left || is_replaced;
  if (!only_looks) {
    co_await nonces.send_again(*queue, intent.nonce);
  }
  TransactionWatch watch(
      call, chain, intent, account,
      only_looks ? TransactionWatch::Begin::only_look : TransactionWatch::Begin::look);
  const auto probe_end = loop.clock().steady() + kProbePatience;
  const Verdict verdict = co_await watch.outcome(std::min(deadline, probe_end));
  if (is_replaced && verdict.kind != Verdict::Kind::done) {
    Outcome outcome = Outcome::cannot_tell(
        fmt::format("superseded by a new run of the recipe: {}", intent_text(intent)));
    outcome.is_over = true;
    co_return outcome;
  }
  if (is_unwanted &&
      (verdict.kind == Verdict::Kind::cancelled || verdict.kind == Verdict::Kind::taken)) {
    co_return Outcome::not_done();
  }
  switch (verdict.kind) {
    case Verdict::Kind::done:
      co_return co_await outcome_of(call, chain.client, watch.intent(), verdict.receipt);
    case Verdict::Kind::reverted: {
      const Error error =
          co_await revert_of(call, chain.client, watch.intent(), verdict.receipt, request);
      co_return Outcome::failed(error);
    }
    case Verdict::Kind::refused:
      co_return Outcome::failed(refused_error(request.subject, verdict.text));
    case Verdict::Kind::taken:
      call.notice(verdict.text + "; signing a new transaction");
      co_return Outcome::not_done();
    case Verdict::Kind::cancelled:
    case Verdict::Kind::lost: {
      Outcome outcome = Outcome::cannot_tell(verdict.text);
      outcome.is_over = true;  // its nonce is used up
      co_return outcome;
    }
    default:
      if (is_unwanted) {
        co_return co_await voided(call, chain.client, nonces, account.has_value(), intent);
      }
      if (is_left) {
        co_return Outcome::not_done();
      }
      co_return still_open(call, watch.intent(), verdict.text);
  }
}

}  // namespace

Task<Outcome> probe_transaction(Call& call, TransactionRequest request) {
  try {
    co_return co_await examine_transaction(call, std::move(request));
  } catch (const Error& error) {
    if (error.code != Code::state_key_missing) {
      throw;
    }
    Outcome outcome = Outcome::cannot_tell(error.message);
    outcome.error = error.to_json();  // its code and hint say what helps
    co_return outcome;
  }
}

}  // namespace runbook::eth
