// transfer: declared and called. A node puts each request into its queue of transactions, and a
// request has no name by which it could be found again: what it has sent since is looked through.

#include <fmt/format.h>

#include <boost/algorithm/string/case_conv.hpp>

#include "engine/base/numbers/bigint.h"
#include "engine/base/numbers/eip55.h"
#include "engine/base/text/shown_text.h"
#include "modules/chainlink/document.h"
#include "modules/chainlink/node_options.h"
#include "modules/chainlink/preview.h"

namespace runbook::chainlink {

namespace {

constexpr std::size_t kTransactionsAPage = 100;
constexpr unsigned kEtherDecimals = 18;
/// A node gives itself ten seconds to send what it was asked for.
constexpr std::chrono::milliseconds kSendTime{15'000};
constexpr std::chrono::milliseconds kSendPause{500};

struct Transfer {
  std::string from, to;  ///< in lower case
  std::string chain;
  Bigint value;

  std::string text() const {
    return fmt::format("{} in the native currency of chain {} from {} to {}",
                       value.text_in(kEtherDecimals), chain, shown(from), shown(to));
  }
  static std::string shown(const std::string& address) {
    return "0x" + with_checksum(std::string_view(address).substr(2));
  }
};

std::string address_option(const Call& call, const char* name) {
  constexpr std::size_t kLength = 42;
  const std::string given = call.text(name);
  std::string lower = boost::to_lower_copy(given);
  const bool is_address = lower.size() == kLength && lower.starts_with("0x") &&
                          lower.find_first_not_of("0123456789abcdef", 2) == std::string::npos;
  const bool has_checksum = given != lower && given != "0x" + boost::to_upper_copy(lower.substr(2));
  if (!is_address || (has_checksum && given != Transfer::shown(lower))) {
    refuse(Code::address_invalid,
           fmt::format("option \"{}\": {} is not a valid address{}", name, given,
                       is_address ? ": the EIP-55 checksum is wrong" : ""));
  }
  return lower;
}

Transfer transfer_of(const Call& call) {
  const Json& value = call.options().at("value");
  Transfer transfer{
      .from = address_option(call, "from"),
      .to = address_option(call, "to"),
      .chain = digits_option(call, "chain_id"),
      .value = Bigint::parse(value.is_string() ? value.get<std::string>() : value.dump())};
  if (transfer.value <= Bigint()) {
    refuse(Code::option_invalid, "option \"value\" must be greater than 0");
  }
  return transfer;
}

/// One transaction that the node has sent. What it has not sent yet has no nonce, and is not
/// listed.
struct SentTransaction {
  std::uint64_t nonce = 0;
  Json result;
  bool is_meant = false;
};

std::string lower_text(const Json& attributes, const char* name) {
  return boost::to_lower_copy(string_field(attributes, name));
}

/// Amounts are in ether there, hashes of what has none are zeros.
Json result_of(const Transfer& transfer, const Json& attributes) {
  const std::string hash = lower_text(attributes, "hash");
  const std::string nonce = lower_text(attributes, "nonce");
  const bool has_hash = hash.find_first_not_of("0x") != std::string::npos;
  return {{"hash", has_hash ? Json(hash) : Json()},
          {"nonce", nonce.empty() ? Json() : Json(nonce)},
          {"from", Transfer::shown(transfer.from)},
          {"to", Transfer::shown(transfer.to)},
          {"value", {{"$bigint", transfer.value.text()}}}};
}

Bigint sent_value(const Node& node, const Json& attributes) {
  const std::string ether = text_of(node, attributes, "value");
  try {
    return Bigint::parse(ether, kEtherDecimals);
  } catch (const Error& error) {
    throw node.strange_answer("invalid transaction value: " + error.message);
  }
}

/// Of the same account on the same chain; nullopt for all others.
std::optional<SentTransaction> read_sent(const Node& node, const Transfer& transfer,
                                         const Json& attributes) {
  const std::string nonce = lower_text(attributes, "nonce");
  if (lower_text(attributes, "from") != transfer.from ||
      lower_text(attributes, "evmChainID") != transfer.chain || nonce.empty()) {
    return std::nullopt;
  }
  if (nonce.size() > 18 || nonce.find_first_not_of("0123456789") != std::string::npos) {
    throw node.strange_answer("a transaction nonce is not a number");
  }
  return SentTransaction{.nonce = std::stoull(nonce),
                         .result = result_of(transfer, attributes),
                         .is_meant = lower_text(attributes, "to") == transfer.to &&
                                     sent_value(node, attributes) == transfer.value};
}

/// What the account has sent with nonces from `from` on, the newest first; nullopt: only the
/// newest.
Task<std::vector<SentTransaction>> sent_since(Node& node, Transfer transfer,
                                              std::optional<std::uint64_t> from) {
  std::vector<SentTransaction> sent;
  for (int page = 1;; ++page) {
    std::string path =
        fmt::format("/v2/transactions/evm?size={}&page={}", kTransactionsAPage, page);
    const Json document = co_await node.get(std::move(path));
    const std::vector<Resource> found = resources_of(node, document);
    for (const Resource& one : found) {
      std::optional<SentTransaction> read = read_sent(node, transfer, one.attributes);
      if (read && from && read->nonce < *from) {
        co_return sent;
      }
      // What is sent meanwhile shifts the pages.
      if (read && (sent.empty() || read->nonce < sent.back().nonce)) {
        sent.push_back(std::move(*read));
      }
    }
    if (found.size() < kTransactionsAPage || (!from && !sent.empty())) {
      co_return sent;
    }
  }
}

/// Refused before anything is asked for: a node answers 500 then, which leaves it open.
Task<void> check_account(Node& node, Transfer transfer) {
  const Json document = co_await node.get("/v2/keys/evm");
  std::vector<std::string> accounts;
  for (const Resource& key : resources_of(node, document)) {
    if (lower_text(key.attributes, "evmChainID") != transfer.chain) {
      continue;
    }
    if (lower_text(key.attributes, "address") == transfer.from) {
      co_return;
    }
    accounts.push_back(text_of(node, key.attributes, "address"));
  }
  refuse(Code::chainlink_key_missing,
         fmt::format("{} has no account {} on chain {}; its accounts on that chain: {}",
                     node.name(), Transfer::shown(transfer.from), transfer.chain,
                     accounts.empty() ? "none" : fmt::format("{}", fmt::join(accounts, ", "))));
}

Task<Intent> prepare_transfer(Call& call) {
  const Transfer transfer = transfer_of(call);
  Node node(call);
  co_await check_account(node, transfer);
  const std::vector<SentTransaction> sent = co_await sent_since(node, transfer, std::nullopt);
  Json intent = {{"next", sent.empty() ? 0 : sent.front().nonce + 1},
                 {"begun", call.host().loop.clock().now()},
                 {"text", transfer.text()}};
  co_return Intent{std::move(intent), {}};
}

/// What the node has sent, or that nobody can tell: it may have the request in its queue still.
Task<Outcome> look_for_transfer(Call& call, Json intent) {
  const Transfer transfer = transfer_of(call);
  Node node(call);
  std::vector<SentTransaction> sent =
      co_await sent_since(node, transfer, intent.at("next").get<std::uint64_t>());
  std::erase_if(sent, [](const SentTransaction& one) { return !one.is_meant; });
  if (sent.size() == 1) {
    co_return Outcome::done(sent.front().result);
  }
  if (sent.size() > 1) {
    co_return Outcome::cannot_tell(
        fmt::format("{} has sent {} matching transfers, but only one was requested: {}",
                    node.name(), sent.size(), transfer.text()));
  }
  const Timestamp age = call.host().loop.clock().now() - intent.at("begun").get<Timestamp>();
  if (age >= 0 && age < kSendTime.count()) {
    co_return Outcome::in_progress(fmt::format("{} may still send the transfer", node.name()));
  }
  co_return Outcome::cannot_tell(fmt::format(
      "{} has not sent the transfer, but may have queued it: {}", node.name(), transfer.text()));
}

Task<Json> send_transfer(Call& call) {
  const Transfer transfer = transfer_of(call);
  Node node(call);
  Json asked = {{"address", Transfer::shown(transfer.to)},
                {"from", Transfer::shown(transfer.from)},
                {"amount", transfer.value.text()},
                {"evmChainID", transfer.chain},
                {"allowHigherAmounts", false}};
  std::optional<Error> failure;
  try {
    const Json document = co_await node.send("POST", "/v2/transfers/evm", std::move(asked));
    co_return result_of(transfer, resource_of(node, document).attributes);
  } catch (const Error& error) {
    if (error.effect != EffectDone::unknown) {
      throw;
    }
    failure = error;
  }
  for (;;) {
    Outcome outcome;
    try {
      outcome = co_await look_for_transfer(call, call.intent());
    } catch (const Error& error) {  // that the lookup had no effect says nothing about the transfer
      outcome = Outcome::cannot_tell("looking up the transfer also failed: " + error.message);
    }
    if (outcome.kind == Outcome::Kind::done) {
      call.log(Stream::err, failure->message + "; the request took effect anyway");
      co_return outcome.value;
    }
    if (outcome.kind != Outcome::Kind::in_progress) {
      failure->message += "; " + outcome.text;
      throw *failure;
    }
    co_await call.host().loop.sleep(kSendPause, call.cancel());
  }
}

Task<Outcome> probe_transfer(Call& call) {
  return look_for_transfer(call, call.intents().back());
}

Json transfer_identity(Call& call) {
  const Transfer transfer = transfer_of(call);
  return {{"url", call.text("url")},
          {"from", transfer.from},
          {"to", transfer.to},
          {"value", transfer.value.text()},
          {"chain_id", transfer.chain}};
}

std::string describe_transfer(Call& call) {
  const Json& options = call.options();
  return action_on_node(
      call, fmt::format("transfer {} from {} to {} (chain {})", value_text(options.at("value")),
                        call.text("from"), call.text("to"), value_text(options.at("chain_id"))));
}

}  // namespace

std::vector<Function> transfer_functions() {
  return {{.name = "transfer",
           .effect = Effect::once,
           .summary =
               "Makes the node transfer native currency from one of its accounts, at most once. "
               "The node responds as soon as the transaction is sent, without waiting for it to "
               "be mined. After an interruption, runbook searches the node's transactions. If "
               "the transfer is not found, the operator must decide whether it took effect.",
           .options = with_connection(
               {{"from", Type::string, Required::yes, "address of the node's account"},
                {"to", Type::string, Required::yes, "recipient address"},
                {"value", Type::data, Required::yes,
                 "amount in wei, excluding the fee: a number, a decimal string, \"0.5 ether\" or a "
                 "bigint"},
                {"chain_id", Type::data, Required::yes, "EVM chain ID, such as 1 or \"1\""}}),
           .returns = {"table",
                       "the transaction that the node sent; its value field is a bigint in wei",
                       {{"hash", "string?", "nil if the node does not report it"},
                        {"nonce", "string?"},
                        {"from", "string"},
                        {"to", "string"},
                        {"value", "bigint"}}},
           .errors = with_connection_errors({Code::chainlink_not_found, Code::chainlink_key_missing,
                                             Code::address_invalid, Code::bigint_invalid}),
           .tagged = true,
           .identity = transfer_identity,
           .run = send_transfer,
           .prepare = prepare_transfer,
           .probe = probe_transfer,
           .evidence = Evidence::remote,
           .describe = describe_transfer}};
}

}  // namespace runbook::chainlink
