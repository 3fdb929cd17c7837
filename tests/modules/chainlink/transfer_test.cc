// Coins of a node's account are sent once, and what is not certain is not guessed at.
#include "tests/modules/chainlink/node_calls.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kReceiver = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266";

struct Transfers : NodeCalls {
  std::string account() const {
    return node.state().at("eth_keys").at(0).at("attributes").at("address");
  }
  Json half(const Json& more = Json::object()) const {
    Json options = {
        {"from", account()}, {"to", kReceiver}, {"value", "0.5 ether"}, {"chain_id", 11155111}};
    options.update(more);
    return options;
  }
};

}  // namespace

TEST_CASE("A transfer is sent once, in wei, and tells its hash", "[chainlink]") {
  Transfers calls;
  const Json sent = calls.act("transfer", calls.half());
  CHECK(calls.node.count("transfers") == 1);
  const Json transaction = calls.node.state().at("transactions").at(0);
  CHECK(transaction.at("attributes").at("value") == "0.5");
  CHECK(sent.at("hash") == transaction.at("id"));
  CHECK(sent.at("value") == Json{{"$bigint", "500000000000000000"}});
}

TEST_CASE("A transfer whose answer is lost is found among what the node has sent", "[chainlink]") {
  const std::string kind = GENERATE("fail_after", "drop_after");
  Transfers calls;
  calls.act("transfer", calls.half({{"value", "0.1 ether"}}));  // an older one, to the same
  calls.node.fault({{"kind", kind}, {"method", "POST"}, {"path", "/v2/transfers"}});
  const Json sent = calls.act("transfer", calls.half({{"value", "0.1 ether"}}));
  CHECK(calls.node.count("transfers") == 2);
  CHECK(sent.at("nonce") == "1");
}

TEST_CASE("A transfer that a node may have in its queue is for a person to decide", "[chainlink]") {
  Transfers calls;
  calls.node.change({{"sends", false}});
  const Intent intent = {{{"next", 0}, {"begun", 0}}, {}};
  const Outcome outcome = calls.probe_of("transfer", calls.half(), intent);
  CHECK(outcome.kind == Outcome::Kind::cannot_tell);
  CHECK_THAT(outcome.text, ContainsSubstring("node-3") &&
                               ContainsSubstring("may have queued it: 0.5 ") &&
                               ContainsSubstring(kReceiver));
  calls.node.change({{"sends", true}});
  calls.act("transfer", calls.half());
  CHECK(calls.probe_of("transfer", calls.half(), intent).kind == Outcome::Kind::done);
}

TEST_CASE("What a node cannot send is refused before it is asked, or in its own words",
          "[chainlink]") {
  const auto [more, words] = GENERATE(table<Json, std::string>(
      {{{{"from", kReceiver}}, "has no account 0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"},
       {{{"chain_id", 5}}, "on chain 5; its accounts on that chain: none"},
       {{{"to", "0xF39Fd6e51aad88F6F4ce6aB8827279cffFb92266"}}, "the EIP-55 checksum"},
       {{{"to", "me"}}, "me is not a valid address"},
       {{{"value", 0}}, "greater than 0"},
       {{{"value", "1 ether"}}, "balance is too low"}}));
  Transfers calls;
  try {
    calls.act("transfer", calls.half(more));
    FAIL("it was sent");
  } catch (const Error& error) {
    CHECK_THAT(error.message, ContainsSubstring(words));
    CHECK(error.effect == EffectDone::none);
  }
  CHECK(calls.node.count("transfers") == 0);
}

TEST_CASE("Accounts and transactions that a node tells badly are refused", "[chainlink]") {
  Transfers calls;
  const auto refuses = [&](const char* path, const Json& attributes) {
    const Json item = {{"id", "1"}, {"attributes", attributes}};
    const Json document = {{"data", Json::array({item})}};
    calls.node.fault(
        {{"kind", "status"}, {"path", path}, {"status", 200}, {"body", document.dump()}});
    const Error error =
        expect_error(Code::chainlink_unreachable, [&] { calls.act("transfer", calls.half()); });
    CHECK_THAT(error.message, ContainsSubstring("not a Chainlink node"));
  };
  refuses("/v2/keys", {{"evmChainID", "11155111"}});
  refuses("/v2/transactions", {{"evmChainID", "11155111"},
                               {"from", calls.account()},
                               {"to", kReceiver},
                               {"nonce", "0"},
                               {"value", "much"}});
  CHECK(calls.node.count("transfers") == 0);
}

TEST_CASE("A transfer stays unknown if its response is lost and the lookup fails", "[chainlink]") {
  Transfers calls;
  const Json no_transactions = {{"data", Json::array()}};
  calls.node.fault({{"kind", "status"},
                    {"path", "/v2/transactions"},
                    {"status", 200},
                    {"body", no_transactions.dump()}});
  calls.node.fault({{"kind", "drop_after"}, {"method", "POST"}, {"path", "/v2/transfers"}});
  calls.node.fault({{"kind", "fail"}, {"path", "/v2/transactions"}, {"times", -1}});
  const Error error =
      expect_error(Code::chainlink_unreachable, [&] { calls.act("transfer", calls.half()); });
  CHECK(error.effect == EffectDone::unknown);
  CHECK(calls.node.count("transfers") == 1);
}
