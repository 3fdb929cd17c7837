// Determines the outcome of an interrupted transaction.

#include <fmt/format.h>

#include <algorithm>

#include "modules/eth/nonces/account_nonces.h"
#include "modules/eth/nonces/chain_instance.h"
#include "modules/eth/sending/call.h"
#include "modules/eth/sending/result.h"
#include "modules/eth/sending/watch.h"
#include "modules/eth/transactions/signer.h"

namespace runbook::eth {

namespace {

using RowState = SignedTransactions::State;

/// How long a probe watches, before it reports why there is no outcome.
constexpr std::chrono::milliseconds kProbePatience{5'000};
constexpr std::chrono::milliseconds kVoidPatience{10'000};
constexpr std::chrono::milliseconds kLostAfter{500};

Task<std::optional<Account>> account_if_known(Call& call) {
  if (!has_sender(call) || (call.has("keystore") && !call.has("password"))) {
    co_return std::nullopt;
  }
  co_return co_await account_of(call);
}

/// The outcome of a transaction that can no longer be mined, and that an operator must judge.
Outcome left_to_operator(std::string text) {
  Outcome outcome = Outcome::cannot_tell(std::move(text));
  outcome.is_over = true;
  return outcome;
}

/// One probe. Lives in the frame of examine_transaction().
struct TransactionProbe {
  Call& call;
  ChainClient& client;
  AccountNonces& nonces;
  SenderQueue& queue;
  const TransactionIntent& intent;
  bool has_signer = false;

  bool can_void() const { return has_signer && !queue.cannot_void; }
  bool is_overdue() const {
    return call.host().loop.clock().steady() >= queue.deadlines.at(intent.nonce);
  }
  /// Returns whether the mined transaction is that of a finished call, which replaced this one.
  bool counts_for_other_call(const Json& receipt) const {
    return nonces.paid_with(intent.nonce, node_text(receipt, "transactionHash")) != nullptr;
  }
  Outcome still_open(const TransactionIntent& newest, const std::string& text) const;
  Task<std::string> void_nonce(bool is_lost);
  Task<Outcome> abandon();
  Task<bool> is_unknown_to_node();
  Task<Outcome> await_marked(std::string text);
  Outcome unpaid_despite_mark(const std::string& why) const;
};

Outcome TransactionProbe::still_open(const TransactionIntent& newest,
                                     const std::string& text) const {
  if (!is_overdue()) {
    return Outcome::in_progress(text.empty() ? intent_text(newest) : text);
  }
  Outcome outcome = Outcome::cannot_tell(text);
  outcome.error = open_error(newest, text).to_json();
  return outcome;
}

/// Sends an empty transfer with the nonce, if there is a key. Returns what may still happen.
Task<std::string> TransactionProbe::void_nonce(bool is_lost) {
  if (can_void()) {
    std::string resource = account_resource(intent.chain, intent.sender);
    co_await lease_account(call, client, std::move(resource), kVoidPatience);
    co_await nonces.read(intent.nonce);
    try {
      co_await nonces.void_unwanted(std::nullopt);
      if (is_lost) {
        co_await nonces.void_lost(intent.nonce);
      }
      // It is mined when all before it are.
      co_await nonces.send_again(queue, intent.nonce);
      co_await nonces.fill_old_gap(queue);
    } catch (const Error& error) {
      if (!is_signer_error(error)) {
        throw;
      }
      call.announce(error.message);
      queue.cannot_void = true;
    }
    call.give_back_leases();
  }
  std::string text = may_happen_text(intent);
  if (!can_void()) {
    text += "; no key is available to cancel it";
  } else if (const TransactionIntent* empty = nonces.empty_transfer_with(intent.nonce)) {
    text += fmt::format(
        "; it will be cancelled when this zero-value transfer with the same nonce is mined: {}",
        intent_text(*empty));
  }
  co_return text;
}

Task<Outcome> TransactionProbe::abandon() {
  Outcome outcome = Outcome::not_done();
  outcome.text = co_await void_nonce(false);
  if (is_overdue() || !can_void()) {
    outcome.error = open_error(intent, outcome.text).to_json();
  }
  co_return outcome;
}

/// Returns whether the node has neither the transaction, nor a replacement for it.
Task<bool> TransactionProbe::is_unknown_to_node() {
  co_await nonces.read(intent.nonce);
  if (nonces.counted() > intent.nonce) {
    co_return false;
  }
  std::vector<JsonRpcCall> calls;
  for (const Alternative& alternative : intent.alternatives) {
    if (!alternative.hash.empty()) {
      calls.push_back({"eth_getTransactionByHash", Json::array({alternative.hash})});
    }
  }
  if (calls.empty()) {
    co_return true;
  }
  const std::vector<JsonRpcAnswer> answers =
      co_await client.ask_all(std::move(calls), call.cancel());
  co_return std::ranges::all_of(answers, [](const JsonRpcAnswer& answer) {
    return answer.error.is_null() && answer.result.is_null();
  });
}

/// A transaction that was marked as done is never sent again, so a lost one would block its nonce.
Task<Outcome> TransactionProbe::await_marked(std::string text) {
  bool is_lost = co_await is_unknown_to_node();
  if (is_lost) {  // one replica may not have received it yet
    co_await call.host().loop.sleep(kLostAfter, call.cancel());
    is_lost = co_await is_unknown_to_node();
  }
  if (is_lost) {
    const std::string voided = co_await void_nonce(true);
    text = "the node has lost a transaction that was marked as done; " + voided;
  }
  co_return still_open(intent, text);
}

Outcome TransactionProbe::unpaid_despite_mark(const std::string& why) const {
  Outcome outcome =
      left_to_operator(fmt::format("its transaction ({}) {}", intent_text(intent), why));
  outcome.error = Error(Code::payment_against_decision, outcome.text).to_json();
  return outcome;
}

Task<Outcome> examine_transaction(Call& call, TransactionRequest request) {
  const TransactionIntent intent = read_intent(call.intents().back());
  Clock& clock = call.host().loop.clock();
  const std::shared_ptr<SenderQueue> queue = queue_of(call, intent.sender);
  const auto deadline =
      queue->deadlines.try_emplace(intent.nonce, clock.steady() + transaction_timeout(call))
          .first->second;
  KnownChain chain = co_await chain_of_intent(call, intent.chain);
  std::optional<Account> account = co_await account_if_known(call);
  AccountNonces nonces(call, chain, intent.sender, account);
  co_await nonces.read(intent.nonce);
  TransactionProbe probe{call, chain.client, nonces, *queue, intent, account.has_value()};
  const RowState state = nonces.state_of_call(intent);
  if (state == RowState::paid) {  // a later call has adopted the transaction
    co_return Outcome::not_done();
  }
  const bool is_unwanted = state == RowState::unwanted;
  const bool is_marked = state == RowState::left;
  const bool only_looks = is_unwanted || is_marked || state == RowState::replaced;
  if (!only_looks) {
    co_await nonces.send_again(*queue, intent.nonce);
  }
  TransactionWatch watch(
      call, chain, intent, account,
      only_looks ? TransactionWatch::Begin::only_look : TransactionWatch::Begin::look);
  const auto probe_end = clock.steady() + kProbePatience;
  const Verdict verdict = co_await watch.outcome(std::min(deadline, probe_end));
  if (state == RowState::replaced && verdict.kind != Verdict::Kind::done) {
    co_return left_to_operator(
        fmt::format("superseded by a new run of the recipe: {}", intent_text(intent)));
  }
  switch (verdict.kind) {
    case Verdict::Kind::done:
      if (is_unwanted && probe.counts_for_other_call(verdict.receipt)) {
        co_return Outcome::not_done();
      }
      co_return co_await outcome_of(call, chain.client, watch.intent(), verdict.receipt);
    case Verdict::Kind::reverted: {
      if (is_marked) {
        co_return probe.unpaid_despite_mark("was reverted");
      }
      const Error error =
          co_await revert_of(call, chain.client, watch.intent(), verdict.receipt, request);
      co_return Outcome::failed(error);
    }
    case Verdict::Kind::refused:
      co_return Outcome::failed(refused_error(request.subject, verdict.text));
    case Verdict::Kind::taken:
    case Verdict::Kind::cancelled:
      if (is_marked) {
        co_return probe.unpaid_despite_mark("was not mined, and its nonce is now used");
      }
      if (is_unwanted) {
        co_return Outcome::not_done();
      }
      if (verdict.kind == Verdict::Kind::cancelled) {
        co_return left_to_operator(verdict.text);
      }
      call.notice(verdict.text + "; signing a new transaction");
      co_return Outcome::not_done();
    case Verdict::Kind::lost:
      co_return left_to_operator(verdict.text);
    default:
      break;
  }
  if (is_unwanted) {
    co_return co_await probe.abandon();
  }
  if (is_marked) {
    co_return co_await probe.await_marked(verdict.text);
  }
  co_return probe.still_open(watch.intent(), verdict.text);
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
