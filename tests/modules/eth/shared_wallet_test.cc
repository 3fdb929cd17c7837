// What befalls a transaction that waits: other users of the wallet take its nonce, and fees rise.
#include <signal.h>

#include <thread>

#include "engine/base/numbers/hash.h"
#include "modules/eth/transactions/account.h"
#include "modules/eth/values/address.h"
#include "tests/modules/eth/waiting_run.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE(
    "A nonce that another user of the wallet took for something else is replaced by the next one",
    "[chain]") {
  WaitingRun run;
  const std::string thief = new_address();
  run.steal({{"to", thief}, {"value", "0x1"}});
  CHECK(mine_until_end(run.node, run.pid) == 0);
  INFO(run.project.said());
  CHECK(balance_of(run.node, run.to) == Bigint(7));
  CHECK(balance_of(run.node, thief) == Bigint(1));
  CHECK(count_of(run.node, run.sender.address) == 2);
}

TEST_CASE("A stolen nonce is believed as deep as the run's own transactions are", "[chain]") {
  WaitingRun run({kNoMining}, "confirmations = 3,");
  run.steal({{"to", new_address()}, {"value", "0x1"}});
  const auto signed_anew = [&] { return waiting_in_pool(run.node) > 0; };
  const auto stays = [&] {  // as long as the run would take to look twice
    for (int look = 0; look < 100; ++look) {
      CHECK_FALSE(signed_anew());
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
  };
  stays();
  mine(run.node);
  stays();
  mine(run.node);
  CHECK(eventually(signed_anew));
  CHECK(mine_until_end(run.node, run.pid) == 0);
  CHECK(balance_of(run.node, run.to) == Bigint(7));
  CHECK(count_of(run.node, run.sender.address) == 2);
}

TEST_CASE("A transaction that a wallet sped up is done", "[chain]") {
  WaitingRun run;
  eth::Transaction faster{.kind = eth::Transaction::Kind::base_fee};
  faster.chain_id = Bigint(31'337);
  faster.gas = Bigint(21'000);
  faster.max_fee = Bigint::parse("90 gwei");
  faster.max_priority_fee = Bigint::parse("50 gwei");
  faster.to = eth::parse_address(run.to);
  faster.value = Bigint(7);
  const auto key = eth::PrivateKey::parse(run.sender.key);
  run.node.call("eth_sendRawTransaction",
                {"0x" + to_hex(eth::signed_transaction(key, faster, {}).raw)});
  mine(run.node);
  CHECK(mine_until_end(run.node, run.pid) == 0);
  INFO(run.project.said());
  CHECK(balance_of(run.node, run.to) == Bigint(7));
  CHECK(count_of(run.node, run.sender.address) == 1);
}

TEST_CASE("A nonce that the operator used up by a transfer of nothing to himself is asked about",
          "[chain]") {
  WaitingRun run;
  eth::Transaction nothing{.kind = eth::Transaction::Kind::base_fee};
  nothing.chain_id = Bigint(31'337);
  nothing.gas = Bigint(21'000);
  nothing.max_fee = Bigint::parse("90 gwei");
  nothing.max_priority_fee = Bigint::parse("50 gwei");
  nothing.to = eth::parse_address(run.sender.address);
  const auto key = eth::PrivateKey::parse(run.sender.key);
  run.node.call("eth_sendRawTransaction",
                {"0x" + to_hex(eth::signed_transaction(key, nothing, {}).raw)});
  mine(run.node);
  CHECK(mine_until_end(run.node, run.pid) == 11);
  const std::string said = run.project.said();
  INFO(said);
  CHECK_THAT(said, ContainsSubstring("cancel"));
  CHECK(balance_of(run.node, run.to) == Bigint(0));
  CHECK(count_of(run.node, run.sender.address) == 1);
  // Whoever cancelled it may still want it: the call has an end, and another begins.
  const Ran again = run.project.type({"resume", "--rerun", "pay"}, [&] { mine(run.node); });
  INFO(again.err);
  CHECK(again.exit == 0);
  CHECK(balance_of(run.node, run.to) == Bigint(7));
  CHECK(count_of(run.node, run.sender.address) == 2);
}

TEST_CASE("A base fee that rises tenfold while a transaction waits is followed", "[chain]") {
  WaitingRun run;
  const Bigint base =
      quantity(run.node.call("eth_getBlockByNumber", {"latest", false}).at("baseFeePerGas"));
  const std::string tenfold = (base * Bigint(10)).hex();
  int status = 0;
  REQUIRE(eventually([&] {
    run.node.call("anvil_setNextBlockBaseFeePerGas", {tenfold});
    mine(run.node);
    return waitpid(run.pid, &status, WNOHANG) == run.pid;
  }));
  INFO(run.project.said());
  CHECK(WEXITSTATUS(status) == 0);
  CHECK(balance_of(run.node, run.to) == Bigint(7));
  CHECK(count_of(run.node, run.sender.address) == 1);
  const Json transaction = mined_from(run.node, run.sender.address).at(0);
  CHECK(quantity(transaction.at("maxFeePerGas")) >= base * Bigint(10));
}

TEST_CASE("A base fee that rose tenfold while nobody drove the run is followed by its resume",
          "[chain]") {
  WaitingRun run;
  kill(run.pid, SIGKILL);
  waitpid(run.pid, nullptr, 0);
  const Bigint base =
      quantity(run.node.call("eth_getBlockByNumber", {"latest", false}).at("baseFeePerGas"));
  const std::string tenfold = (base * Bigint(10)).hex();
  const Ran resumed = run.project.go_on([&] {
    run.node.call("anvil_setNextBlockBaseFeePerGas", {tenfold});
    mine(run.node);
  });
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(balance_of(run.node, run.to) == Bigint(7));
  CHECK(count_of(run.node, run.sender.address) == 1);
  const Json transaction = mined_from(run.node, run.sender.address).at(0);
  CHECK(quantity(transaction.at("maxFeePerGas")) >= base * Bigint(10));
}

TEST_CASE("A fee that may not rise leaves the transaction open, with a deadline and a sentence",
          "[chain]") {
  WaitingRun run({kNoMining}, "timeout = '2s', fees = { max_fee = '4 gwei' },");
  int status = 0;
  REQUIRE(eventually([&] {
    run.node.call("anvil_setNextBlockBaseFeePerGas", {Bigint::parse("10 gwei").hex()});
    mine(run.node);
    return waitpid(run.pid, &status, WNOHANG) == run.pid;
  }));
  const std::string said = run.project.said();
  INFO(said);
  CHECK(WEXITSTATUS(status) == 11);
  CHECK_THAT(said, ContainsSubstring("RB1012"));
  CHECK(balance_of(run.node, run.to) == Bigint(0));
  const Ran told = run.project.type({"status"});
  CHECK_THAT(told.out + told.err, ContainsSubstring("nonce 0"));
}
