// What nodes say of a transaction that they do not take at once, and what becomes of it.
#include <fmt/core.h>

#include <sstream>

#include "tests/modules/eth/chain_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kSend = "eth_sendRawTransaction";

struct Payment {
  Node node = anvil({});
  const Account sender = funded_account(node);
  FaultProxy proxy{node.url()};
  ChainProject project{proxy.url(), sender.key, ""};
  std::string to;

  Ran pay() {
    to = new_address();
    project.write_recipe(fmt::format(
        "step('pay', function() return chain:transfer {{ to = '{}', value = 7 }} end)\n", to));
    return project.type({"run", "r.lua", "--fresh"});
  }
};

}  // namespace

TEST_CASE("A payment is made once though the node says that it took too long", "[chain]") {
  Payment payment;
  payment.proxy.say("request timed out", -32002);
  payment.proxy.set(Fault::late, kSend, 1);
  const Ran ran = payment.pay();
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(balance_of(payment.node, payment.to) == Bigint(7));
  CHECK(count_of(payment.node, payment.sender.address) == 1);
}

TEST_CASE("A transaction that the node does not take yet is sent again", "[chain]") {
  Payment payment;
  std::uint64_t paid = 0;
  for (const char* words : {"NonceGap", "nonce too far in future", "underpriced", "fee too low",
                            "transaction priority fee below minimum required priority fee 1",
                            "node is syncing", "Initial sync is still in progress",
                            "future transaction tries to replace pending", "internal error"}) {
    payment.proxy.say(words);
    payment.proxy.set(Fault::deny, kSend, 1);
    const Ran ran = payment.pay();
    INFO(words << ": " << ran.err);
    CHECK(ran.exit == 0);
    CHECK(balance_of(payment.node, payment.to) == Bigint(7));
    CHECK(count_of(payment.node, payment.sender.address) == ++paid);
  }
}

TEST_CASE("While a transaction waits, the reason of the node is said until it has changed",
          "[chain]") {
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key, "");
  project.use_fields("timeout = '9s',");  // it is said after five
  project.write_recipe(
      fmt::format("step('pay', function() return chain:transfer {{ to = '{}', value = 7 }} end)\n",
                  new_address()));
  project.die_at_send(proxy, 1);
  node.call("anvil_dropAllTransactions", Json::array());
  node.call("anvil_setBalance", {sender.address, "0x0"});
  const Ran resumed = project.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit == 11);
  std::istringstream lines(resumed.err);
  int said = 0;
  for (std::string line; std::getline(lines, line);) {
    if (line.find(" gwei: ") != std::string::npos) {
      CHECK_THAT(line, ContainsSubstring("nsufficient funds"));
      ++said;
    }
  }
  CHECK(said > 0);
}

TEST_CASE("A transaction that no block has room for is refused at once", "[chain]") {
  Payment payment;
  payment.proxy.say("gas limit reached");
  payment.proxy.set(Fault::deny, kSend);
  const Ran ran = payment.pay();
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("gas limit reached"));
}

TEST_CASE("A transaction that the node never takes is given up in time", "[chain]") {
  Payment payment;
  payment.project.use_fields("timeout = '1s',");
  payment.proxy.say("daily request count exceeded", -32005);
  payment.proxy.set(Fault::deny, kSend);
  const Ran ran = payment.pay();
  CHECK(ran.exit == 11);
  CHECK_THAT(ran.err, ContainsSubstring("daily request count exceeded"));
}
