// top_up: declared and called.
#include <fmt/format.h>

#include "engine/io/http/http_url.h"
#include "modules/eth/chain/current_state.h"
#include "modules/eth/chain/development_node.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/nonces/account_nonces.h"
#include "modules/eth/nonces/chain_instance.h"
#include "modules/eth/nonces/other_urls.h"
#include "modules/eth/nonces/take_nonce.h"
#include "modules/eth/sending/call.h"
#include "modules/eth/sending/description.h"
#include "modules/eth/sending/options.h"
#include "modules/eth/sending/preview.h"
#include "modules/eth/sending/replaced_payments.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

constexpr std::chrono::milliseconds kReceiverPatience{60'000};
constexpr std::chrono::milliseconds kLookAgain{500};

struct TopUp {
  std::string to;  ///< 20 bytes
  Bigint target;
  Bigint below;
};

TopUp top_up_of(Call& call) {
  TopUp wanted;
  wanted.to = address_option(call.options(), "to");
  wanted.target = *quantity_option(call.options(), "target");
  wanted.below = quantity_option(call.options(), "below").value_or(wanted.target / Bigint(2));
  if (wanted.below > wanted.target) {
    refuse(Code::option_invalid, fmt::format("below = {} is greater than target = {}",
                                             wanted.below.text(), wanted.target.text()));
  }
  return wanted;
}

/// What the receiver has at one moment, and what is on its way to it from this store.
struct Funds {
  Bigint sure;          ///< the balance, and what belongs to somebody
  Bigint unwanted;      ///< nobody wants it any more, and it may still happen
  std::string missing;  ///< describes a finished payment to it that the node lacks; mostly empty
};

Task<std::set<std::string>> senders_of(Call& call, ChainIdentity chain) {
  const std::string resource = account_resource(chain, "");
  const std::vector<OpenTransaction> open =
      co_await open_transactions(call, resource.substr(0, resource.size() - 2));
  std::set<std::string> senders = {sender_of(call)};
  for (const OpenTransaction& one : open) {
    senders.insert(one.intent.sender);
  }
  co_return senders;
}

/// Describes a finished payment of another run to `to` that a lagging replica lacks, or returns an
/// empty string. `above_count` are the sender's rows whose nonces the node reports as unused.
Task<std::string> missing_payment(Call& call, ChainClient& client, const AccountNonces& nonces,
                                  std::vector<SignedNonce> above_count, std::string to) {
  for (const SignedNonce& row : above_count) {
    const Json signed_with = parse_json(row.intent, "a signed transaction");
    if (row.state != SignedNonce::State::paid || row.run == call.host().run_id ||
        !signed_with.contains("alternatives")) {
      continue;
    }
    const SignedTransactions paid{SignedTransactions::State::paid, row.run, row.call, row.step,
                                  read_intent(signed_with)};
    const bool is_counted = nonces.paid_with(row.nonce, paid.intent.newest().hash) != nullptr;
    if (is_counted || paid.intent.to != to || paid.intent.value == Bigint() ||
        is_for_other_url(call, client, paid)) {
      continue;
    }
    // A local chain is often created again, which only the instance tells from a lag.
    if (paid.intent.instance.empty() && parse_origin(client.shown_url()).is_loopback()) {
      continue;
    }
    const Json development = co_await development_metadata(call, client);
    if (development.is_object()) {
      break;  // it has no replicas, so its chain was reset
    }
    const std::string instance = co_await chain_instance(call, client);
    if (!are_different_chains(paid.intent.instance, instance)) {
      co_return fmt::format("the payment of run {} ({})", row.run, intent_text(paid.intent));
    }
  }
  co_return std::string();
}

/// The store first, then the balance and the counts of one block: what was mined by then has
/// arrived.
Task<Funds> read_funds(Call& call, KnownChain chain, std::string to) {
  const std::uint64_t required = co_await required_block(call, chain.client);
  if (required > chain.client.seen_head()) {
    co_await current_head(call, chain.client);  // read_at_head() never goes back behind it
  }
  const std::set<std::string> senders = co_await senders_of(call, chain.identity);
  std::vector<std::unique_ptr<AccountNonces>> signed_by;
  std::vector<JsonRpcCall> calls = {{"eth_getBalance", Json::array({"0x" + to_hex(to), "latest"})}};
  for (const std::string& sender : senders) {
    signed_by.push_back(std::make_unique<AccountNonces>(call, chain, sender, std::nullopt));
    co_await signed_by.back()->read();
    co_await signed_by.back()->check_incoming(to);
    calls.push_back({"eth_getTransactionCount", Json::array({"0x" + to_hex(sender), "latest"})});
  }
  const std::vector<Json> found =
      co_await chain.client.read_at_head(std::move(calls), call.cancel());
  Funds funds{.sure = node_quantity(found[0]), .unwanted = {}, .missing = {}};
  std::size_t position = 0;
  for (const std::string& sender : senders) {
    const AccountNonces& nonces = *signed_by[position++];
    const std::uint64_t count = node_number(found[position]);
    const IncomingEther incoming = nonces.incoming(to, count);
    funds.sure = funds.sure + incoming.wanted;
    funds.unwanted = funds.unwanted + incoming.unwanted;
    if (funds.missing.empty()) {
      std::string account = account_resource(chain.identity, sender);
      std::vector<SignedNonce> rows = co_await call.signed_nonces(std::move(account), count);
      funds.missing = co_await missing_payment(call, chain.client, nonces, std::move(rows), to);
    }
  }
  co_return funds;
}

/// Waits for a lagging node as long as the option `patience` allows. The receiver is leased then.
Task<Funds> current_funds(Call& call, KnownChain chain, TopUp wanted) {
  Clock& clock = call.host().loop.clock();
  const auto deadline = clock.steady() + call.duration_or("patience", kReceiverPatience);
  for (;;) {
    std::string lease = "received/" + account_resource(chain.identity, wanted.to);
    co_await lease_account(call, chain.client, std::move(lease), kReceiverPatience);
    const Funds funds = co_await read_funds(call, chain, wanted.to);
    if (funds.missing.empty() || funds.sure >= wanted.below) {
      co_return funds;
    }
    if (clock.steady() >= deadline) {
      const std::string to = checksum_address(wanted.to);
      throw Error(Code::jsonrpc_error,
                  fmt::format("{} does not have {}, so a top-up could pay {} twice",
                              chain.client.shown_url(), funds.missing, to),
                  fmt::format("when the node has caught up: runbook resume\n"
                              "if its chain was reset, first fund {} with a transfer",
                              to))
          .with_transient()
          .with_effect(EffectDone::none);
    }
    call.give_back_leases();
    co_await chain.client.tick(kLookAgain, call.cancel());
  }
}

/// A payment that this call replaces must not count as funds, because the run voids it.
Task<void> stop_if_replacing(Call& call, KnownChain chain, TopUp wanted) {
  TransactionRequest request;
  request.to = wanted.to;
  TransactionIntent intent = intent_of_request(request, chain, sender_of(call));
  const ReplacedPayments replaced = co_await take_replaced(call, chain, std::move(intent), true);
  if (!replaced.pending.empty()) {
    stop_for_pending(call, replaced.pending.front());
  }
}

/// What the receiver will have, once it is known what becomes of payments that nobody wants; one
/// that stays open counts. The receiver is leased then.
Task<Bigint> funds_to_be(Call& call, KnownChain chain, TopUp wanted) {
  const auto deadline = call.host().loop.clock().steady() + kReceiverPatience;
  for (bool is_first = true;; is_first = false) {
    const Funds funds = co_await current_funds(call, chain, wanted);
    const bool is_settled = funds.unwanted == Bigint() || funds.sure >= wanted.below;
    if (is_settled) {
      co_return funds.sure;
    }
    if (call.host().loop.clock().steady() > deadline) {
      co_await stop_if_replacing(call, chain, wanted);
      co_return funds.sure + funds.unwanted;
    }
    if (is_first) {
      call.log(Stream::err,
               fmt::format("an abandoned payment to {} may still be mined: cancelling it first",
                           checksum_address(wanted.to)));
    }
    co_await void_unwanted(call, chain);
    co_await chain.client.tick(kLookAgain, call.cancel());
  }
}

/// Nothing needs to be sent: recorded, so that a run that is cut off here says the same.
Json enough(const TopUp& wanted, const Bigint& funds) {
  return {{"to", checksum_address(wanted.to)},
          {"funds", funds.text()},
          {"text", fmt::format("{} has sufficient funds", checksum_address(wanted.to))}};
}

bool is_enough(const Json& intent) {
  return !intent.contains("alternatives");
}

Json enough_result(const Json& intent) {
  return {{"to", intent.at("to")},
          {"sent", false},
          {"value", stored(Bigint())},
          {"balance", stored(Bigint::parse(intent.at("funds").get<std::string>()))}};
}

TransactionRequest request_for(const TopUp& wanted, const Bigint& value) {
  TransactionRequest request;
  request.to = wanted.to;
  request.value = value;
  request.is_remainder = true;
  request.subject = fmt::format("the transfer to {}", checksum_address(wanted.to));
  return request;
}

Json with_amount(Json result, const Json& intent) {
  result["sent"] = true;
  result["value"] = stored(Bigint::parse(intent.at("value").get<std::string>()));
  return result;
}

Json top_up_identity(Call& call) {
  const TopUp wanted = top_up_of(call);
  Json identity = transaction_identity(call, request_for(wanted, Bigint()));
  identity["value"] = {{"target", wanted.target.text()}, {"below", wanted.below.text()}};
  return identity;
}

// The receiver's lease first, then the sender's, always: two runs cannot wait for each other.
Task<Intent> prepare_top_up(Call& call) {
  const TopUp wanted = top_up_of(call);
  SenderQueue::Ticket ticket(queue_of(call, sender_of(call)));
  KnownChain chain = co_await chain_of(call);
  const Bigint funds = co_await funds_to_be(call, chain, wanted);
  if (funds >= wanted.below) {
    Intent nothing{.data = enough(wanted, funds), .resource = {}};
    co_return nothing;
  }
  TransactionRequest request = request_for(wanted, wanted.target - funds);
  co_return co_await prepare_transaction(call, chain, ticket, std::move(request));
}

Task<Json> run_top_up(Call& call) {
  const Json intent = call.intent();
  if (is_enough(intent)) {
    co_return enough_result(intent);
  }
  TransactionRequest request = request_for(top_up_of(call), Bigint());
  Json result = co_await run_transaction(call, std::move(request));
  co_return with_amount(std::move(result), intent);
}

Task<Outcome> probe_top_up(Call& call) {
  const Json intent = call.intents().back();
  if (is_enough(intent)) {
    co_return Outcome::done(enough_result(intent));
  }
  TransactionRequest request = request_for(top_up_of(call), Bigint());
  Outcome outcome = co_await probe_transaction(call, std::move(request));
  if (outcome.kind == Outcome::Kind::done) {
    outcome.value = with_amount(std::move(outcome.value), intent);
  }
  co_return outcome;
}

Task<Preview> preview_top_up(Call& call) {
  const TopUp wanted = top_up_of(call);
  const ForkTurn turn = co_await take_fork_turn(call);
  const KnownChain chain = co_await chain_of(call);
  const Bigint funds = co_await planned_balance(call, chain, wanted.to);
  if (funds >= wanted.below) {
    co_return Preview::unchanged(enough_result(enough(wanted, funds)));
  }
  const TransactionRequest request = request_for(wanted, wanted.target - funds);
  Preview preview = co_await preview_transaction(call, chain, request);
  preview.note = fmt::format("the balance is {}: sends {}\n{}", ether_text(funds),
                             ether_text(request.value), preview.note);
  preview.result["sent"] = true;
  preview.result["value"] = stored(request.value);
  if (!preview.is_complete) {
    preview.result["balance"] = nullptr;
  }
  co_return preview;
}

Function top_up_declared() {
  return {.name = "top_up",
          .effect = Effect::once,
          .summary =
              "Tops up an account to a target balance if its balance is below a threshold. Pending "
              "payments from all runs in this store count toward the balance, so the account is "
              "not paid twice when two runs top it up.",
          .options = joined({{"to", Type::string, Required::yes, "recipient address"},
                             {"target", Type::data, Required::yes,
                              "target balance in wei: \"0.5 ether\", a decimal string or a bigint"},
                             {"below", Type::data, Required::no,
                              "top up only if the balance is below this amount; default: half of "
                              "the target balance"}},
                            sending_options()),
          .returns =
              {"table",
               "if nothing was sent, only the fields `sent`, `to`, `value` and `balance` are set",
               {{"sent", "boolean", "false if the balance was sufficient"},
                {"to", "string"},
                {"value", "bigint", "amount sent, in wei"},
                {"balance", "bigint?", "current balance in wei; set only if no top-up was needed"},
                {"hash", "string?", "transaction hash"},
                {"block", "bigint?", "block number"},
                {"block_hash", "string?"},
                {"from", "string?"},
                {"status", "integer?"},
                {"nonce", "integer?"},
                {"gas_used", "bigint?"},
                {"fee", "bigint?", "total fee in wei"},
                {"logs", "table[]?"}}},
          .errors = sending_errors({Code::lock_held}),
          .tagged = true,
          .identity = top_up_identity,
          .run = run_top_up,
          .prepare = prepare_top_up,
          .probe = probe_top_up,
          .evidence = Evidence::remote,
          .describe = describe_top_up,
          .preview = preview_top_up,
          .role = CallRole::convergent};
}

}  // namespace

std::vector<Function> top_up_functions() {
  return {top_up_declared()};
}

}  // namespace runbook::eth
