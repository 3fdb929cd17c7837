// What the stand-in's accounts send, as core/web of Chainlink 2 answers it: amounts are asked for
// in wei and told in ether, and a transaction is listed once it was sent.
#include <fmt/format.h>

#include <algorithm>

#include "engine/base/id.h"
#include "engine/base/numbers/bigint.h"
#include "engine/base/numbers/hash.h"
#include "examples/demo/chainlink/node_api.h"

namespace runbook::test {

namespace {

constexpr unsigned kEtherDecimals = 18;
constexpr const char* kNobody = "0x0000000000000000000000000000000000000000";

Json eth_tx(const Json& asked, const Bigint& value, std::size_t nonce) {
  const std::string hash = "0x" + to_hex(sha256(new_uuid()));
  return resource("evm_transactions", hash,
                  {{"state", "unconfirmed"},
                   {"data", "0x"},
                   {"from", asked.at("from")},
                   {"to", asked.at("address")},
                   {"value", value.text_in(kEtherDecimals)},
                   {"evmChainID", asked.at("evmChainID")},
                   {"nonce", std::to_string(nonce)},
                   {"gasLimit", "21000"},
                   {"gasPrice", "1000000000"},
                   {"hash", hash},
                   {"rawHex", "0x"},
                   {"sentAt", "7"}});
}

}  // namespace

NodeAnswer NodeState::transactions(const SeenRequest& request) {
  Json& sent = held_["transactions"];
  if (request.method == "GET") {
    Json newest_first = Json::array();
    for (auto one = sent.rbegin(); one != sent.rend(); ++one) {
      newest_first.push_back(*one);
    }
    return page(request, std::move(newest_first), 25);
  }
  if (settings_.at("role") != "admin") {
    return node_error(401, "Unauthorized");
  }
  const Json asked = Json::parse(request.body, nullptr, false);
  if (!asked.is_object() || !asked.value("amount", Json()).is_string()) {
    return node_error(400, "assets: cannot unmarshal a number without quotes");
  }
  const std::string chain = asked.value("evmChainID", "");
  if (!settings_.at("chain_ids").is_array() ||
      std::ranges::count(settings_.at("chain_ids"), Json(chain)) == 0) {
    return node_error(500, "chain id does not match any local chains: " + chain);
  }
  if (asked.value("from", kNobody) == kNobody) {
    return node_error(422, fmt::format("withdrawal source address is missing: {}", kNobody));
  }
  const Bigint value = Bigint::parse(asked.at("amount").get<std::string>());
  const Bigint balance = Bigint::parse(settings_.at("eth_balance").get<std::string>());
  const Bigint fee = Bigint::parse("21000 gwei");
  if (balance < value + fee) {
    return node_error(422,
                      fmt::format("transaction failed: balance is too low for this transaction to "
                                  "be executed: {}",
                                  balance.text()));
  }
  if (settings_.at("sends") != true) {
    return node_error(504,
                      "failed to find transaction within timeout: context deadline exceeded - tx "
                      "may still have been broadcast");
  }
  sent.push_back(eth_tx(asked, value, sent.size()));
  settings_["eth_balance"] = (balance - value - fee).text();
  count_one("transfers");
  return node_document(sent.back());
}

}  // namespace runbook::test
