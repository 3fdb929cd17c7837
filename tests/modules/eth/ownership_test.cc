// Who owns a nonce decides what becomes of its transaction: after a reorganisation, after a cancel,
// and when a run is begun anew.
#include <fmt/core.h>
#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <set>

#include "tests/modules/eth/chain_project.h"
#include "tests/modules/eth/odd_node.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

std::string pay_step(const std::string& to, const std::string& step = "pay") {
  return fmt::format(
      "step('{}', function() return chain:transfer {{ to = '{}', value = 7 }} end)\n", step, to);
}

/// The hashes of all that waits in anvil's pool.
std::set<std::string> pool_of(Node& node) {
  std::set<std::string> hashes;
  for (const Json& senders : node.call("txpool_content")) {
    for (const Json& by_nonce : senders) {
      for (const Json& transaction : by_nonce) {
        hashes.insert(transaction.at("hash").get<std::string>());
      }
    }
  }
  return hashes;
}

/// Mines a block once nothing of `old` waits: others have taken its place.
void mine_without(Node& node, const std::set<std::string>& old) {
  const std::set<std::string> waiting = pool_of(node);
  if (std::ranges::none_of(old, [&](const std::string& hash) { return waiting.contains(hash); })) {
    mine(node);
  }
}

constexpr const char* kNotYet = "step('check', function() fail 'not yet' end)\n";

/// A run that was killed while its payments wait, which no node knows any more unless `known`.
struct Killed {
  explicit Killed(const std::string& recipe, bool known = false, std::uint64_t payments = 1)
      : project(node.url(), sender.key, recipe) {
    const int pid = project.start({"run", "r.lua"});
    REQUIRE(eventually([&] { return waiting_in_pool(node) == payments; }));
    kill(pid, SIGKILL);
    waitpid(pid, nullptr, 0);
    if (!known) {
      node.call("anvil_dropAllTransactions");
    }
    old = pool_of(node);
  }

  /// Types it, and mines none of the old payments meanwhile.
  Ran type(const std::vector<std::string>& arguments) {
    return project.type(arguments, [this] { mine_without(node, old); });
  }

  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  ChainProject project;
  std::set<std::string> old;  ///< payments that wait
};

}  // namespace

TEST_CASE("A payment that a reorganisation took away is made again before the next one",
          "[chain]") {
  Node node = anvil({"--block-time", "1"});
  const Account sender = funded_account(node);
  const std::string ada = new_address();
  const std::string bob = new_address();
  ChainProject project(node.url(), sender.key,
                       "local jsonrpc = require 'jsonrpc'\n" + pay_step(ada, "pay ada") + R"lua(
step('lose the block', function()
  return jsonrpc.call { url = url, method = 'anvil_rollback', params = { 1 }, idempotent = true }
end)
)lua" + pay_step(bob, "pay bob"));
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.err, ContainsSubstring("\"pay ada\" is no longer on the chain"));
  CHECK(balance_of(node, ada) == Bigint(7));
  CHECK(balance_of(node, bob) == Bigint(7));
  CHECK(count_of(node, sender.address) == 2);
}

TEST_CASE("A resume sends a payment again that a reorganisation took away, and goes on",
          "[chain]") {
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  const std::string to = new_address();
  ChainProject project(node.url(), sender.key, pay_step(to) + kNotYet);
  REQUIRE(project.type({"run", "r.lua"}, [&] { mine(node); }).exit == 1);
  node.call("anvil_rollback", {std::stoull(quantity(node.call("eth_blockNumber")).text())});
  REQUIRE(balance_of(node, to) == Bigint(0));
  const Ran resumed = project.type({"resume"}, [&] { mine(node); });
  INFO(resumed.err);
  CHECK(resumed.exit == 1);
  CHECK_THAT(resumed.err, ContainsSubstring("not yet"));
  mine(node);
  CHECK(balance_of(node, to) == Bigint(7));
  CHECK(count_of(node, sender.address) == 1);
}

TEST_CASE("A payment whose nonce another one has used is gone, and made again alone", "[chain]") {
  Node node = anvil();
  const Account sender = funded_account(node);
  const std::string to = new_address();
  ChainProject project(node.url(), sender.key, pay_step(to) + kNotYet);
  REQUIRE(project.type({"run", "r.lua"}).exit == 1);
  node.call("anvil_rollback", {1});
  node.call("anvil_impersonateAccount", {sender.address});
  node.call("eth_sendTransaction",
            {{{"from", sender.address}, {"to", new_address()}, {"value", "0x1"}}});
  const Ran refused = project.type({"resume"});
  INFO(refused.err);
  CHECK(refused.exit == 12);
  CHECK_THAT(refused.err, ContainsSubstring("--rerun pay"));
  CHECK(project.type({"resume", "--rerun", "pay"}).exit == 1);
  CHECK(balance_of(node, to) == Bigint(7));
  CHECK(count_of(node, sender.address) == 2);
}

TEST_CASE("What used up a nonce is found also in a block before that of the intent", "[chain]") {
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  const std::string to = new_address();
  node.call("anvil_mine", {"0x8"});
  ChainProject project(node.url(), sender.key,
                       fmt::format("step('pay', function() return chain:transfer {{ to = '{}', "
                                   "value = 7, timeout = '2s' }} end)\n",
                                   to));
  REQUIRE(project.type({"run", "r.lua"}).exit == 11);
  node.call("anvil_dropAllTransactions");
  node.call("anvil_rollback", {6});
  node.call("anvil_impersonateAccount", {sender.address});
  node.call("eth_sendTransaction",
            {{{"from", sender.address}, {"to", new_address()}, {"value", "0x1"}}});
  node.call("anvil_mine", {"0xa"});
  const Ran resumed = project.type({"resume"}, [&] { mine(node); });
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(balance_of(node, to) == Bigint(7));
}

TEST_CASE("A cancelled payment is never made: its nonce is taken by a transfer of nothing",
          "[chain]") {
  const bool known = GENERATE(false, true);
  const std::string ada = new_address();
  Killed run(pay_step(ada), known);
  const Ran cancelled = run.type({"cancel", "@last"});
  INFO(cancelled.err);
  CHECK(cancelled.exit == 0);
  CHECK(balance_of(run.node, ada) == Bigint(0));
  CHECK(count_of(run.node, run.sender.address) == 1);
  CHECK(waiting_in_pool(run.node) == 0);
}

TEST_CASE("A transfer of nothing gets the gas that it takes on this chain", "[chain]") {
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  const CannedNode dear =
      odd_node(node.url(), [](const std::string& method, const Json& /*params*/) {
        return method == "eth_estimateGas" ? Json{{"result", "0x186a0"}} : Json();
      });
  const std::string ada = new_address();
  ChainProject project(dear.url(), sender.key, pay_step(ada));
  const int pid = project.start({"run", "r.lua"});
  REQUIRE(eventually([&] { return waiting_in_pool(node) == 1; }));
  kill(pid, SIGKILL);
  waitpid(pid, nullptr, 0);
  const std::set<std::string> old = pool_of(node);
  CHECK(project.type({"cancel", "@last"}, [&] { mine_without(node, old); }).exit == 0);
  CHECK(balance_of(node, ada) == Bigint(0));
  CHECK(quantity(mined_from(node, sender.address).at(0).at("gas")).text() == "120000");
}

TEST_CASE("Of several cancelled payments none is made", "[chain]") {
  std::string items;
  std::vector<std::string> receivers;
  for (int number = 0; number < 4; ++number) {
    receivers.push_back(new_address());
    items += fmt::format("'{}', ", receivers.back());
  }
  Killed run(fmt::format("each('pay', {{ {} }}, {{ jobs = 4 }}, function(to)\n"
                         "  return chain:transfer {{ to = to, value = 7 }}\nend)\n",
                         items),
             true, 4);
  const Ran cancelled = run.type({"cancel", "@last"});
  INFO(cancelled.err);
  CHECK(cancelled.exit == 0);
  CHECK(count_of(run.node, run.sender.address) == 4);
  for (const std::string& to : receivers) {
    CHECK(balance_of(run.node, to) == Bigint(0));
  }
}

TEST_CASE(
    "Where a cancelled payment may still be made, cancel says so, and the next one takes its "
    "place",
    "[chain]") {
  const std::string ada = new_address();
  const std::string bob = new_address();
  Killed run(pay_step(ada));
  const Ran cancelled = run.project.type({"cancel", "@last"});
  INFO(cancelled.err);
  CHECK(cancelled.exit == 11);
  CHECK_THAT(cancelled.err, ContainsSubstring("may still be paid"));
  run.old = pool_of(run.node);
  const std::string first_run = run.project.last_run();
  run.project.write_recipe(pay_step(bob), "bob.lua");
  const Ran other = run.type({"run", "bob.lua"});
  INFO(other.err);
  CHECK(other.exit == 0);
  CHECK(balance_of(run.node, ada) == Bigint(0));
  CHECK(balance_of(run.node, bob) == Bigint(7));
  const Ran resumed = run.type({"resume", first_run});
  INFO(resumed.err);
  CHECK_THAT(resumed.err, ContainsSubstring("cancelled"));
  CHECK(count_of(run.node, run.sender.address) == 1);
}

TEST_CASE("A run that is begun anew pays once, and the old one does not pay a second time",
          "[chain]") {
  const bool known = GENERATE(false, true);
  const std::string ada = new_address();
  Killed run(pay_step(ada), known);
  const Ran fresh = run.type({"run", "r.lua", "--fresh"});
  INFO(fresh.err);
  CHECK(fresh.exit == 0);
  CHECK(balance_of(run.node, ada) == Bigint(7));
  const Ran resumed = run.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit != 0);
  CHECK(balance_of(run.node, ada) == Bigint(7));
  CHECK(count_of(run.node, run.sender.address) == 1);
}

TEST_CASE("What was mined before a run is begun anew counts as its payment, once", "[chain]") {
  const std::string ada = new_address();
  Killed run(pay_step(ada) + pay_step(ada, "pay again"), true);
  mine(run.node);
  const Ran refused = run.type({"run", "r.lua"});
  CHECK(refused.exit == 12);
  CHECK_THAT(refused.err,
             ContainsSubstring("resuming checks the outcome of eth.transfer in pay: nonce 0"));
  const Ran fresh = run.type({"run", "r.lua", "--fresh"});
  INFO(fresh.err);
  CHECK(fresh.exit == 0);
  CHECK(balance_of(run.node, ada) == Bigint(14));
  CHECK(run.type({"run", "r.lua", "--fresh"}).exit == 0);
  CHECK(balance_of(run.node, ada) == Bigint(28));
}

TEST_CASE("A payment that a run has taken from the one before it is made again by --rerun",
          "[chain]") {
  const std::string ada = new_address();
  Killed run(pay_step(ada) + kNotYet, true);
  mine(run.node);
  REQUIRE(run.type({"run", "r.lua", "--fresh"}).exit == 1);
  CHECK(balance_of(run.node, ada) == Bigint(7));
  CHECK(run.type({"resume"}).exit == 1);
  CHECK(balance_of(run.node, ada) == Bigint(7));
  CHECK(run.type({"resume", "--rerun", "pay"}).exit == 1);
  CHECK(balance_of(run.node, ada) == Bigint(14));
}

TEST_CASE("A payment that was marked as failed and is made again happens once", "[chain]") {
  const bool known = GENERATE(false, true);
  const std::string ada = new_address();
  Killed run(pay_step(ada), known);
  REQUIRE(run.project.type({"mark", "@last", "pay", "failed", "--reason", "not seen"}).exit == 0);
  const Ran again = run.type({"resume", "--rerun", "pay"});
  INFO(again.err);
  CHECK(again.exit == 0);
  CHECK(balance_of(run.node, ada) == Bigint(7));
}

TEST_CASE("A payment that was skipped or marked as failed is not made when its step is renamed",
          "[chain]") {
  const bool is_skipped = GENERATE(true, false);
  const std::string to = new_address();
  Killed run(pay_step(to), true);
  const Ran decided = is_skipped ? run.type({"skip", "@last", "pay", "--reason", "not needed"})
                                 : run.type({"mark", "@last", "pay", "failed", "--reason", "lost"});
  REQUIRE(decided.exit == 0);
  run.project.write_recipe(pay_step(to, "wages"));
  const Ran resumed = run.type({"resume", "--same", "wages"});
  INFO(resumed.err);
  CHECK(resumed.exit == (is_skipped ? 0 : 1));
  CHECK((resumed.err.find("RB1211") == std::string::npos) == is_skipped);
  CHECK(balance_of(run.node, to) == Bigint(0));
}

TEST_CASE("An abandoned payment that moves to another step is not repeated while it can be mined",
          "[chain]") {
  const std::string to = new_address();
  Killed run(pay_step(to, "release"), true);
  REQUIRE(run.type({"mark", "@last", "release", "failed", "--reason", "lost"}).exit == 0);
  run.project.write_recipe(pay_step(to) + "if false then step('release', function() end) end\n");
  CHECK_THAT(run.project.type({"resume", "--same", "pay"}).err, ContainsSubstring("RB1211"));
  const Ran resumed = run.type({"resume", "--rerun", "pay"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(balance_of(run.node, to) == Bigint(7));
  CHECK(count_of(run.node, run.sender.address) == 1);  // the payment keeps its nonce
}

TEST_CASE("A new run does not adopt the payment that a rerun has already made", "[chain]") {
  const std::string ada = new_address();
  Killed run(pay_step(ada) + kNotYet, true);
  REQUIRE(run.project.type({"mark", "@last", "pay", "failed", "--reason", "not seen"}).exit == 0);
  const std::set<std::string> old = pool_of(run.node);
  const auto mine_replacement = [&] { mine_without(run.node, old); };
  REQUIRE(run.project.type({"resume", "--rerun", "pay"}, mine_replacement).exit == 1);
  REQUIRE(balance_of(run.node, ada) == Bigint(7));
  CHECK(run.type({"run", "r.lua", "--fresh"}).exit == 1);
  CHECK(balance_of(run.node, ada) == Bigint(14));
}

TEST_CASE("A cancel that is killed before or after it has sent voids the payment when it goes on",
          "[chain]") {
  const std::string method = GENERATE("eth_estimateGas", "eth_sendRawTransaction");
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  const std::string ada = new_address();
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key, pay_step(ada));
  project.die_at_send(proxy, 1);
  REQUIRE(eventually([&] { return waiting_in_pool(node) == 1; }));
  const std::set<std::string> old = pool_of(node);
  project.die_again_at(proxy, method, {"cancel", "@last"});
  const Ran resumed = project.type({"resume"}, [&] { mine_without(node, old); });
  INFO(resumed.err);
  CHECK(balance_of(node, ada) == Bigint(0));
  CHECK(count_of(node, sender.address) == 1);
  CHECK(waiting_in_pool(node) == 0);
}

TEST_CASE("After a reorganisation the payments of a run are looked for in one batch", "[chain]") {
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key,
                       fmt::format(R"lua(
for number = 1, 20 do
  step('pay ' .. number, function() return chain:transfer {{ to = '{}', value = 1 }} end)
end
)lua",
                                   new_address()) +
                           kNotYet);
  REQUIRE(project.type({"run", "r.lua"}, [&] { mine(node); }).exit == 1);
  node.call("anvil_reorg", {1, Json::array()});
  const int before = proxy.count("eth_getTransactionReceipt");
  const Ran resumed = project.type({"resume"}, [&] { mine(node); });
  INFO(resumed.err);
  CHECK(resumed.exit == 1);
  CHECK(proxy.count("eth_getTransactionReceipt") - before <= 4);
  mine(node);
  CHECK(count_of(node, sender.address) == 20);
}
