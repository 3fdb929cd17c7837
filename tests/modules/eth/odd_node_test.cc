// Nodes that answer in their own way, and what a run makes of it on a real chain.
#include "tests/modules/eth/odd_node.h"

#include <fmt/core.h>

#include <chrono>
#include <thread>

#include "engine/base/fs/file.h"
#include "tests/modules/eth/chain_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kNoMining = "--no-mining";

Json result_of(Json value) {
  return {{"result", std::move(value)}};
}

Json error_of(int code, const char* message) {
  return {{"error", {{"code", code}, {"message", message}}}};
}

std::string pay(const std::string& to) {
  return fmt::format(
      "local paid = step('pay', function() return chain:transfer {{ to = '{}', value = 7 }} end)\n",
      to);
}

/// Returns the hash of the only pending transaction.
std::string pending_hash(Node& node) {
  return node.call("txpool_content").at("pending").front().front().at("hash");
}

}  // namespace

TEST_CASE("A node that has dropped the state of a block does not say that a contract is missing",
          "[chain]") {
  Node node = anvil({kNoMining});
  const Account sender = funded_account(node);
  const CannedNode odd = odd_node(node.url(), [](const std::string& method, const Json& params) {
    const bool is_old = method == "eth_getCode" && params[1] == "0x1";
    return is_old ? result_of(nullptr) : Json();
  });
  FaultProxy proxy(odd.url());
  ChainProject project(
      proxy.url(), sender.key,
      "step('deploy', function()\n"
      "  return chain:deploy { artifact = 'artifacts/Counter.json', args = { 5 } }\n"
      "end)\n");
  project.die_at_send(proxy, 1);
  mine(node, 2);
  CHECK(project.type({"resume"}, [&] { mine(node); }).exit == 0);
  CHECK(count_of(node, sender.address) == 1);
}

TEST_CASE("A block between the answers of a batch does not make top_up pay twice", "[chain]") {
  Node node = anvil({kNoMining});
  const Account sender = funded_account(node);
  const std::string to = new_address();
  const std::string url = node.url();
  const CannedNode odd = odd_node(url, [url](const std::string& method, const Json& params) {
    Json answer;
    if (method == "eth_getBalance") {
      answer = answer_of(url, method, params);
      answer_of(url, "evm_mine", Json::array());
    }
    return answer;
  });
  FaultProxy proxy(odd.url());
  ChainProject project(
      proxy.url(), sender.key,
      fmt::format(
          "step('fund', function() return chain:top_up {{ to = '{}', target = 1000 }} end)\n", to));
  project.die_at_send(proxy, 1);
  REQUIRE(eventually([&] { return waiting_in_pool(node) == 1; }));
  CHECK(project.type({"run", "r.lua", "--fresh"}, [&] { mine(node); }).exit == 0);
  CHECK(balance_of(node, to) == Bigint(1000));
}

TEST_CASE("A resume replaces a transaction that the node leaves in its queue", "[chain]") {
  const bool has_blocks = GENERATE(true, false);  // otherwise the node mines on demand
  Node node = anvil({kNoMining});
  const Account sender = funded_account(node);
  const std::string to = new_address();
  node.call("anvil_setNonce", {sender.address, "0x1"});
  mine(node);
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key, pay(to));
  project.use_fields("timeout = '5m',");
  project.die_at_send(proxy, 1);

  // anvil reaches this state by itself if it mines nonce 0 while it imports nonce 1.
  const std::string hash = pending_hash(node);
  const Json raw = node.call("eth_getRawTransactionByHash", Json::array({hash}));
  node.call("anvil_dropAllTransactions");
  node.call("anvil_setNonce", {sender.address, "0x0"});
  node.call("eth_sendRawTransaction", Json::array({raw}));
  node.call("anvil_setNonce", {sender.address, "0x1"});
  mine(node);
  REQUIRE(count_of(node, sender.address) == 1);
  CHECK(waiting_in_pool(node) == 1);

  node.call(has_blocks ? "evm_setIntervalMining" : "evm_setAutomine",
            Json::array({has_blocks ? Json(1) : Json(true)}));
  const Ran resumed = project.go_on();
  INFO("with blocks: " << has_blocks << "\n" << resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(balance_of(node, to) == Bigint(7));
  CHECK_THAT(resumed.err, ContainsSubstring("raised the fee"));
  CHECK(count_of(node, sender.address) == 2);
  CHECK(waiting_in_pool(node) == 0);
}

TEST_CASE("A run that times out just after a higher fee reports the newest hash", "[chain]") {
  Node node = anvil({kNoMining});
  const Account sender = funded_account(node);
  const CannedNode odd =
      odd_node(node.url(), [](const std::string& method, const Json& /*params*/) {
        if (method == "eth_maxPriorityFeePerGas") {  // signing a higher fee outlasts the timeout
          std::this_thread::sleep_for(std::chrono::seconds(2));
        }
        return Json();
      });
  FaultProxy proxy(odd.url());
  ChainProject project(proxy.url(), sender.key, pay(new_address()));
  project.use_fields("timeout = '1s',");
  project.die_at_send(proxy, 1);
  const std::string first = pending_hash(node);
  node.call("anvil_setNextBlockBaseFeePerGas", Json::array({Bigint::parse("10 gwei").hex()}));
  mine(node);
  const Ran resumed = project.go_on();
  INFO(resumed.err);
  REQUIRE(resumed.exit == 11);
  const std::string report = resumed.err.substr(resumed.err.find("RB1012"));
  CHECK_THAT(report, ContainsSubstring(pending_hash(node)) && !ContainsSubstring(first));
}

TEST_CASE("A resume on a slow node fills a gap, and reports a nonce whose use cannot be found",
          "[chain]") {
  const bool has_gap = GENERATE(true, false);
  Node node = anvil({kNoMining});
  const Account sender = funded_account(node);
  const std::string to = new_address();
  node.call("anvil_setNonce", {sender.address, "0x1"});
  mine(node);
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key, pay(to));
  project.use_fields("timeout = '5m',");
  project.die_at_send(proxy, 1);
  node.call("anvil_dropAllTransactions");
  node.call("anvil_setNonce", {sender.address, has_gap ? "0x0" : "0x2"});
  mine(node);
  node.call("evm_setAutomine", Json::array({true}));
  const std::chrono::milliseconds latency(has_gap ? 1'500 : 300);
  proxy.on_request("eth_getTransactionCount", [latency] { std::this_thread::sleep_for(latency); });
  const Ran resumed = project.go_on();
  INFO(resumed.err);
  CHECK(resumed.exit == (has_gap ? 0 : 11));
  CHECK(balance_of(node, to) == Bigint(has_gap ? 7 : 0));
  CHECK_THAT(resumed.err, ContainsSubstring(has_gap ? "filling the gap" : "cannot be found") &&
                              !ContainsSubstring("in progress: ;"));
}

TEST_CASE("A fee is known where only the transaction says the price of gas", "[chain]") {
  Node node = anvil();
  const Account sender = funded_account(node);
  const std::string url = node.url();
  const CannedNode odd = odd_node(url, [url](const std::string& method, const Json& params) {
    Json answer;
    if (method == "eth_getTransactionReceipt") {
      answer = answer_of(url, method, params);
      answer["result"].erase("effectiveGasPrice");
    }
    return answer;
  });
  ChainProject project(odd.url(), sender.key, pay(new_address()) + R"lua(
step('check', function()
  local before = chain:balance { chain.sender, paid.block - 1 }
  local after = chain:balance { chain.sender, paid.block }
  if paid.fee ~= before - after - 7 then fail('the fee is not ' .. tostring(paid.fee)) end
end)
)lua");
  CHECK(project.type({"run", "r.lua"}).exit == 0);
}

TEST_CASE("A node that estimates without being told the block is used so", "[chain]") {
  Node node = anvil();
  const Account sender = funded_account(node);
  const CannedNode odd = odd_node(node.url(), [](const std::string& method, const Json& params) {
    return method == "eth_estimateGas" && params.size() > 1
               ? error_of(-32602, "too many arguments, want at most 1")
               : Json();
  });
  ChainProject project(odd.url(), sender.key, pay(new_address()));
  CHECK(project.type({"run", "r.lua"}).exit == 0);
}

TEST_CASE("The margin of an estimate ends where the protocol has its limit", "[chain]") {
  Node node = anvil({"--hardfork", "osaka", "--enable-tx-gas-limit"});
  const Account sender = funded_account(node);
  ChainProject project(node.url(), sender.key,
                       "step('deploy', function()\n"
                       "  return chain:deploy { artifact = 'loop.bin' }\n"
                       "end)\n");
  // Its constructor counts down, and takes 15 million gas.
  write_file_atomically(project.path() / "loop.bin", "0x620900005b600190038060045760016000f3");
  CHECK(project.type({"run", "r.lua"}).exit == 0);
  CHECK(count_of(node, sender.address) == 1);
}

TEST_CASE("No function is called where there is no contract", "[chain]") {
  Node node = anvil();
  const Account sender = funded_account(node);
  const auto send_to = [&](const std::string& to) {
    ChainProject project(
        node.url(), sender.key,
        fmt::format("step('call', function()\n"
                    "  return chain:send {{ 'pay(uint256)', {{ 5 }}, to = '{}' }}\n"
                    "end)\n",
                    to));
    return project.type({"run", "r.lua"});
  };
  const Ran refused = send_to(new_address());
  CHECK(refused.exit == 1);
  CHECK_THAT(refused.err, ContainsSubstring("there is no contract at this address"));
  CHECK(count_of(node, sender.address) == 0);
  CHECK(send_to("0x0000000000000000000000000000000000000002").exit == 0);  // SHA-256
}
