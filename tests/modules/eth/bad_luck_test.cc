// What befalls a run from outside: nodes that die or refuse, proxies that fail, chains that are
// reset.
#include <fmt/core.h>

#include <fstream>

#include "engine/base/fs/file.h"
#include "tests/modules/eth/waiting_run.h"
#include "tests/support/share.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kGenesisTime = "1700000000";

/// Deploys, pays, and fails: to be resumed.
std::string deploy_pay_and_fail(const std::string& to) {
  return R"lua(
step('deploy the counter', function()
  return chain:deploy { artifact = 'artifacts/Counter.json', args = { 5 } }
end)
)lua" + pay(to) +
         "step('go on', function() fail 'not yet' end)\n";
}

}  // namespace

TEST_CASE("A node that is killed and restarted in mid-run, its pool lost, costs time only",
          "[chain]") {
  WaitingRun run({kNoMining, "--state", "{folder}/state.json", "--state-interval", "1"});
  // Written with the sender's ether in it: twice more after it was given.
  const auto state = run.node.folder() / "state.json";
  std::string whole;
  for (int times = 0; times < 2; ++times) {
    std::filesystem::remove(state);
    REQUIRE(eventually([&] {
      whole = std::filesystem::exists(state) ? read_file(state) : "";
      return Json::accept(whole);
    }));
  }
  run.node.kill();
  std::ofstream(state) << whole;  // it may have been killed while it wrote
  run.node.start();
  CHECK(mine_until_end(run.node, run.pid) == 0);
  INFO(run.project.said());
  CHECK(balance_of(run.node, run.to) == Bigint(7));
  CHECK(count_of(run.node, run.sender.address) == 1);
}

TEST_CASE("A proxy that loses sends, or their answers, or says something else, costs time only",
          "[chain]") {
  const auto [fault, times] = GENERATE(table<Fault, int>({{Fault::refuse, 2},
                                                          {Fault::drop, 2},
                                                          {Fault::hang, 1},
                                                          {Fault::limit, 3},
                                                          {Fault::error, 2},
                                                          {Fault::page, 2}}));
  const std::string method = GENERATE(from_range(test::sampled<std::string>(
      {"eth_sendRawTransaction", "eth_getTransactionCount", "eth_getTransactionReceipt"})));
  Node node = anvil();
  FaultProxy proxy(node.url());
  const Account sender = funded_account(node);
  const std::string to = new_address();
  ChainProject project(proxy.url(), sender.key, pay(to));
  project.use_fields("request_timeout = '300ms',");
  proxy.set(fault, method, times);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(method << " " << static_cast<int>(fault) << "\n" << ran.err);
  CHECK(ran.exit == 0);
  CHECK(balance_of(node, to) == Bigint(7));
  CHECK(count_of(node, sender.address) == 1);
}

TEST_CASE("An address behind which two heads answer in turns costs time only", "[chain]") {
  const std::vector<std::string> same = {"--timestamp", kGenesisTime, kNoMining};
  Node node = anvil(same);
  Node behind = anvil(same);
  const Account sender = funded_account(node);
  behind.call("anvil_setBalance", {sender.address, Bigint::parse("1000 ether").hex()});
  const std::string to = new_address();
  FaultProxy proxy(node.url(), behind.url());
  proxy.set(Fault::none, "eth_sendRawTransaction");  // which nodes tell each other
  proxy.set(Fault::other, "", 1'000'000, true);
  ChainProject project(proxy.url(), sender.key,
                       pay(to, 3) + "step('again', function() return chain:transfer { to = '" + to +
                           "', value = 4 } end)\n");
  const Ran ran = project.type({"run", "r.lua"}, [&] { mine(node); });
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(balance_of(node, to) == Bigint(7));
  CHECK(count_of(node, sender.address) == 2);
}

TEST_CASE("A chain that was reset to another genesis is refused", "[chain]") {
  Node node = anvil({"--timestamp", kGenesisTime});
  const std::string to = new_address();
  ChainProject project(node.url(), kFirstKey, deploy_pay_and_fail(to));
  REQUIRE(project.type({"run", "r.lua"}).exit == 1);
  node.kill();
  node.change(kGenesisTime, "1700000001");
  node.start();
  const Ran resumed = project.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit == 12);
  CHECK(count_of(node, kFirstAccount) == 0);
}

TEST_CASE(
    "A chain that was reset to the same genesis is noticed, and a rewind to the named step mends "
    "it",
    "[chain]") {
  Node node = anvil({"--timestamp", kGenesisTime});
  const std::string to = new_address();
  ChainProject project(node.url(), kFirstKey, deploy_pay_and_fail(to));
  project.use_fields("patience = '1s',");
  REQUIRE(project.type({"run", "r.lua"}).exit == 1);
  node.kill();
  node.start();
  const Ran resumed = project.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit == 12);
  CHECK_THAT(resumed.err, ContainsSubstring("deploy the counter") && ContainsSubstring("rewind"));
  CHECK(count_of(node, kFirstAccount) == 0);
  const Ran rewound = project.type({"rewind", "@last", "--to", "deploy the counter", "--yes"});
  INFO(rewound.err);
  CHECK(rewound.exit == 0);
  const Ran again = project.type({"resume"});
  INFO(again.err);
  CHECK(again.exit == 1);
  CHECK(count_of(node, kFirstAccount) == 2);
  CHECK(has_code(node, created_address(kFirstAccount, 0)));
  CHECK(balance_of(node, to) == Bigint(7));
}

TEST_CASE("A run is resumed with another URL of its chain, not with another key", "[chain]") {
  Node node = anvil();
  const Account sender = funded_account(node);
  const Account stranger = funded_account(node);
  const std::string to = new_address();
  ChainProject project(node.url(), sender.key, deploy_pay_and_fail(to));
  REQUIRE(project.type({"run", "r.lua"}).exit == 1);
  project.use_key(stranger.key);
  const Ran refused = project.type({"resume"});
  INFO(refused.err);
  CHECK(refused.exit == 12);
  project.use_key(sender.key);
  FaultProxy proxy(node.url());
  project.use_url(proxy.url());
  const Ran moved = project.type({"resume"});
  INFO(moved.err);
  CHECK(moved.exit == 1);
  CHECK_THAT(moved.err, ContainsSubstring("not yet"));
  CHECK(proxy.count("eth_chainId") > 0);
  CHECK(count_of(node, sender.address) == 2);
  CHECK(count_of(node, stranger.address) == 0);
}

TEST_CASE("An open transaction is settled through another URL of its chain", "[chain]") {
  Node node = anvil({kNoMining});
  const Account sender = funded_account(node);
  const std::string to = new_address();
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key, pay(to));
  project.die_at_send(proxy, 1);
  FaultProxy second(node.url());
  proxy.set(Fault::error);
  project.use_url(second.url());
  const Ran resumed = project.type({"resume"}, [&] { mine(node); });
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(balance_of(node, to) == Bigint(7));
  CHECK(count_of(node, sender.address) == 1);
}

TEST_CASE("A deployment whose code cannot be read at once is not made again", "[chain]") {
  Node node = anvil({});
  const Account sender = funded_account(node);
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key, R"lua(
step('deploy the counter', function()
  return chain:deploy { artifact = 'artifacts/Counter.json', args = { 5 } }
end)
)lua");
  project.use_fields("patience = '300ms',");
  proxy.set(Fault::error, "eth_getCode", 4);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(count_of(node, sender.address) == 1);
}

namespace {

struct Refused {
  std::size_t mined = 0;
  std::ptrdiff_t fillers = 0;  ///< none if the last nonce was the one that was refused
};

/// Four payments at once, of which the node refuses one; then a resume. Each is paid once.
Refused pay_four_and_refuse_one() {
  Node node = anvil({});
  const Account sender = funded_account(node);
  FaultProxy proxy(node.url());
  ChainProject project(proxy.url(), sender.key, "");
  std::vector<std::string> receivers;
  std::string list;
  for (int i = 0; i < 4; ++i) {
    receivers.push_back(new_address());
    list += fmt::format("'{}', ", receivers.back());
  }
  project.write_recipe(fmt::format(R"lua(
each('pay', {{ {} }}, {{ jobs = 4, keep_going = true }}, function(to)
  return chain:transfer {{ to = to, value = 7 }}
end)
)lua",
                                   list));
  proxy.set(Fault::deny, "eth_sendRawTransaction", 1);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("invalid sender"));
  const auto paid = [&] {
    return std::ranges::count_if(
        receivers, [&](const std::string& to) { return balance_of(node, to) == Bigint(7); });
  };
  CHECK(paid() == 3);
  CHECK(waiting_in_pool(node) == 0);
  const Ran resumed = project.go_on();
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(paid() == 4);
  const auto mined = mined_from(node, sender.address);
  CHECK(count_of(node, sender.address) == mined.size());
  return {mined.size(), std::ranges::count_if(mined, [](const auto& one) {
            return one.second.at("from") == one.second.at("to");
          })};
}

}  // namespace

TEST_CASE("A nonce that the node refused is filled, so that those behind it are mined", "[chain]") {
  Refused refused;
  for (int attempt = 0; attempt < 8 && refused.fillers == 0; ++attempt) {
    refused = pay_four_and_refuse_one();
    CHECK(refused.mined == 4U + static_cast<std::size_t>(refused.fillers));
  }
  CHECK(refused.fillers == 1);
}
