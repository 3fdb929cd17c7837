// A fork has the identity of its chain. Transactions signed for one must not reach the other.
#include <fmt/core.h>

#include "tests/modules/eth/waiting_run.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

std::string recipe_for(const Node& node, const std::string& steps) {
  return fmt::format(
      "chain = eth.chain {{ url = '{}', key = secret('sender', {{ env = 'SENDER_KEY' }}), "
      "patience = '1s' }}\n{}",
      node.url(), steps);
}

struct ForkedChain {
  Node live = anvil();
  const Account sender = funded_account(live);
  Node fork = anvil({"--fork-url", live.url(), "--no-storage-caching"});
  const std::string ada = new_address();
  const std::string bob = new_address();
};

}  // namespace

TEST_CASE("A payment left open on a fork is not sent to the real chain", "[chain]") {
  ForkedChain chains;
  FaultProxy proxy(chains.fork.url());
  // The rehearsal gets ahead of the real chain, and is killed in its third payment.
  ChainProject project(proxy.url(), chains.sender.key,
                       fmt::format(R"lua(
for i = 1, 3 do step('rehearse ' .. i, function() chain:transfer {{ to = '{}', value = 7 }} end) end
)lua",
                                   chains.ada));
  project.die_at_send(proxy, 3);
  project.use_url(chains.live.url());
  project.use_fields("patience = '300ms',");
  const bool tops_up = GENERATE(false, true);
  const std::string& to = tops_up ? chains.ada : chains.bob;
  project.write_recipe(
      tops_up
          ? fmt::format("step('pay', function() chain:top_up {{ to = '{}', target = 7 }} end)", to)
          : pay(to),
      "real.lua");

  const Ran stopped = project.type({"run", "real.lua"});
  INFO(stopped.err);
  CHECK(stopped.exit == 20);
  CHECK_THAT(stopped.err, ContainsSubstring("rehearse 3") && ContainsSubstring("--force"));
  CHECK(waiting_in_pool(chains.live) == 0);

  CHECK(project.type({"cancel", "r.lua", "--force"}).exit == 0);
  const Ran resumed = project.type({"resume", "real.lua"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(balance_of(chains.live, to) == Bigint(7));
  CHECK(count_of(chains.live, chains.sender.address) == 1);
  CHECK(waiting_in_pool(chains.live) == 0);
}

TEST_CASE("An open payment through another URL of the same chain does not block", "[chain]") {
  Node node = anvil({kNoMining});
  const Account sender = funded_account(node);
  const std::string ada = new_address();
  const std::string bob = new_address();
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key, pay(ada));
  project.die_at_send(proxy, 1);
  REQUIRE(eventually([&] { return waiting_in_pool(node) == 1; }));
  project.use_url(node.url());
  project.write_recipe(pay(bob), "second.lua");
  const Ran second = project.type({"run", "second.lua"}, [&] {
    if (waiting_in_pool(node) == 2) {
      mine(node);
    }
  });
  INFO(second.err);
  CHECK(second.exit == 0);
  CHECK(balance_of(node, ada) == Bigint(7));
  CHECK(balance_of(node, bob) == Bigint(7));
}

TEST_CASE("A run that rehearses on a fork and then pays keeps the two apart", "[chain]") {
  ForkedChain chains;
  const std::string rehearse = fmt::format(
      "step('rehearse', function() chain:transfer {{ to = '{}', value = 7 }} end)\n", chains.ada);
  ChainProject project(chains.fork.url(), chains.sender.key,
                       rehearse + recipe_for(chains.live, "gate 'go'\n" + pay(chains.bob)));
  REQUIRE(project.type({"run", "r.lua"}).exit == 10);
  const Ran resumed = project.type({"resume", "--approve", "go"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(balance_of(chains.live, chains.ada) == Bigint(0));
  CHECK(balance_of(chains.live, chains.bob) == Bigint(7));
}
