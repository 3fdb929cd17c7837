// A run checks its payments once more before it ends ok.
#include <fmt/core.h>

#include "tests/modules/eth/waiting_run.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

std::string rpc_step(const std::string& name, const std::string& method,
                     const std::string& params) {
  return fmt::format(
      "step('{}', function() return require('jsonrpc').call {{ url = url, method = '{}', "
      "params = {{ {} }}, idempotent = true }} end)\n",
      name, method, params);
}

std::string lose_block() {
  return rpc_step("lose the block", "anvil_rollback", "1");
}

/// Uses the first account's next nonce, at a higher fee than the run offers.
std::string wallet_sends() {
  return rpc_step("a wallet sends", "eth_sendTransaction",
                  fmt::format("{{ from = '{0}', to = '{0}', maxFeePerGas = '0x174876e800', "
                              "maxPriorityFeePerGas = '0x174876e800' }}",
                              kFirstAccount));
}

constexpr const char* kTearsDown = "finally(function() log 'tearing down' end)\n";

}  // namespace

TEST_CASE("A lost payment is sent again before the run ends, and waited for", "[chain]") {
  Node node = anvil();
  const std::string to = new_address();
  ChainProject project(node.url(), kFirstKey, pay(to) + lose_block());
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.err, ContainsSubstring("was resent"));
  CHECK(balance_of(node, to) == Bigint(7));
  CHECK(count_of(node, kFirstAccount) == 1);
}

TEST_CASE("A lost payment does not wait forever for a lower nonce that was lost too", "[chain]") {
  Node node = anvil();
  const std::string to = new_address();
  ChainProject project(node.url(), kFirstKey,
                       wallet_sends() + pay(to) + rpc_step("lose both", "anvil_rollback", "2"));
  project.use_fields("timeout = '1m',");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(balance_of(node, to) == Bigint(7));
  CHECK(count_of(node, kFirstAccount) == 2);
}

TEST_CASE("A run does not end ok if another transaction took the nonce of a lost payment",
          "[chain]") {
  Node node = anvil();
  const std::string to = new_address();
  ChainProject project(node.url(), kFirstKey, kTearsDown + pay(to) + lose_block() + wallet_sends());
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 12);
  CHECK_THAT(ran.err, ContainsSubstring("--rerun pay") && !ContainsSubstring("tearing down"));
  CHECK(project.type({"resume", "--rerun", "pay"}).exit == 0);
  CHECK(balance_of(node, to) == Bigint(7));
}

TEST_CASE("A run does not end ok while a lost payment competes for its nonce", "[chain]") {
  Node node = anvil();
  const std::string to = new_address();
  ChainProject project(node.url(), kFirstKey,
                       pay(to) + lose_block() + rpc_step("pause", "evm_setAutomine", "false") +
                           rpc_step("grow", "anvil_mine", "'0x200'") + wallet_sends() +
                           "gate 'go'");
  REQUIRE(project.type({"run", "r.lua"}).exit == 10);
  project.use_fields("timeout = '1ms',");
  const Ran waiting = project.type({"resume", "--approve", "go", "--reuse", "pay"});
  INFO(waiting.err);
  CHECK(waiting.exit == 11);
  CHECK_THAT(waiting.err, ContainsSubstring("RB1012"));
  mine(node);
  const Ran lost = project.type({"resume"});
  INFO(lost.err);
  CHECK(lost.exit == 12);
  CHECK_THAT(lost.err, ContainsSubstring("--rerun pay"));
}

TEST_CASE("A payment that the run reverted on purpose stays removed", "[chain]") {
  Node node = anvil();
  const std::string ada = new_address();
  const std::string bob = new_address();
  const std::string later = fmt::format(
      "step('pay bob', function() chain:transfer {{ to = '{}', value = 7 }} end)\n", bob);
  ChainProject project(node.url(), kFirstKey,
                       "local id = " + rpc_step("snapshot", "evm_snapshot", "") + pay(ada) +
                           rpc_step("revert", "evm_revert", "id") + later + "gate 'go'\n" +
                           lose_block());
  REQUIRE(project.type({"run", "r.lua"}).exit == 10);
  const Ran resumed = project.type({"resume", "--approve", "go"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(balance_of(node, ada) == Bigint(0));
  CHECK(balance_of(node, bob) == Bigint(7));
}

TEST_CASE("A node that is unreachable at the end of a run keeps it unfinished", "[chain]") {
  Node node = anvil();
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), kFirstKey,
                       pay(new_address()) + rpc_step("last", "web3_clientVersion", ""));
  project.use_fields("patience = '300ms',");
  proxy.on_request("web3_clientVersion", [&proxy] { proxy.set(Fault::refuse, "eth_chainId"); });
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 12);
  CHECK_THAT(ran.err, ContainsSubstring("chain: the run's transactions could not be"));
}
