// How many payments of one key a node is given at a time: as many as it keeps up with.
#include <fmt/core.h>

#include <atomic>
#include <set>

#include "engine/base/numbers/hash.h"
#include "tests/modules/eth/chain_project.h"
#include "tests/modules/eth/odd_node.h"
#include "tests/modules/eth/rlp_item.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// Pays 1 wei to each of `count` receivers, all at once.
std::string payments_at_once(int count) {
  return fmt::format(R"lua(
local items = {{}}
for number = 1, {0} do
  items[number] = ('0x%040x'):format(0xaa0000 + number)
end
each('pay', items, {{ jobs = {0} }}, function(to) return chain:transfer {{ to = to, value = 1 }}.hash end)
)lua",
                     count);
}

/// Mines a block each time that as many wait as `blocks` says next.
ChainProject::Meanwhile mine_in_blocks_of(Node& node, std::vector<std::uint64_t>& blocks) {
  return [&node, &blocks] {
    if (!blocks.empty() && waiting_in_pool(node) == blocks.front()) {
      blocks.erase(blocks.begin());
      mine(node);
    }
  };
}

/// Of a signed transaction of type 2, as it is sent.
std::uint64_t nonce_of(const Json& raw) {
  const eth::RlpItem fields = eth::rlp_decode(from_hex(raw.get<std::string>()).substr(1));
  std::uint64_t nonce = 0;
  for (const char byte : fields.items.at(1).bytes) {
    nonce = nonce * 256 + static_cast<unsigned char>(byte);
  }
  return nonce;
}

Json refusal(const std::string& message) {
  return {{"error", {{"code", -32000}, {"message", message}}}};
}

}  // namespace

TEST_CASE("500 payments at once take four blocks", "[chain]") {
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  ChainProject project(node.url(), sender.key, payments_at_once(500));
  std::vector<std::uint64_t> blocks = {16, 64, 256, 164};
  const Ran ran = project.type({"run", "r.lua"}, mine_in_blocks_of(node, blocks));
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(blocks.empty());
  CHECK(count_of(node, sender.address) == 500);
}

TEST_CASE("While payments wait for the node, a line says so", "[chain]") {
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  ChainProject project(node.url(), sender.key, payments_at_once(20));
  const std::string line =
      "4 transactions are queued until some of the 16 pending transactions are mined "
      "(in_flight = 1024)";
  const Ran ran = project.type({"run", "r.lua"}, [&] {
    if (project.said().find(line) != std::string::npos) {
      mine(node);
    }
  });
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(count_of(node, sender.address) == 20);
}

TEST_CASE("A recipe that says in_flight has no more in flight", "[chain]") {
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  ChainProject project(node.url(), sender.key, payments_at_once(50));
  project.use_fields("in_flight = 20,");
  std::vector<std::uint64_t> blocks = {16, 20, 14};
  const Ran ran = project.type({"run", "r.lua"}, mine_in_blocks_of(node, blocks));
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(blocks.empty());
  CHECK(count_of(node, sender.address) == 50);
}

TEST_CASE("A node whose pool is full is given fewer, and each is paid once", "[chain]") {
  constexpr std::uint64_t kPool = 40;
  Node node = anvil({"--no-mining"});
  const Account sender = funded_account(node);
  const std::string url = node.url();
  std::set<std::string> refused;
  std::atomic<bool> is_refused_again = false;  // so the first refusal has been heard
  const CannedNode odd = odd_node(url, [&](const std::string& method, const Json& params) {
    if (method != "eth_sendRawTransaction") {
      return Json();
    }
    const Json pool = answer_of(url, "txpool_status", Json::array()).at("result");
    if (quantity(pool.at("pending")) < Bigint(kPool)) {
      return Json();
    }
    is_refused_again = is_refused_again || !refused.insert(params.at(0)).second;
    return refusal("txpool is full");
  });
  ChainProject project(odd.url(), sender.key, payments_at_once(100));
  // 64 are given after the first block, and 40 taken; then 32 at a time.
  std::vector<std::uint64_t> blocks = {16, kPool, 32, 12};
  const ChainProject::Meanwhile mines = mine_in_blocks_of(node, blocks);
  const Ran ran = project.type({"run", "r.lua"}, [&] {
    if (blocks.empty() || blocks.front() != kPool || is_refused_again) {
      mines();
    }
  });
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(blocks.empty());
  CHECK(count_of(node, sender.address) == 100);
}

TEST_CASE("A node that takes nonces only in their order gets each after the one before it",
          "[chain]") {
  Node node = anvil();
  const Account sender = funded_account(node);
  const std::string url = node.url();
  const std::string from = sender.address;
  std::set<std::uint64_t> seen;
  // Now and then one is late, and then all behind it come too early.
  const CannedNode odd = odd_node(url, [&](const std::string& method, const Json& params) {
    if (method != "eth_sendRawTransaction") {
      return Json();
    }
    const std::uint64_t nonce = nonce_of(params.at(0));
    const bool is_late = seen.insert(nonce).second && nonce % 8 == 3;
    const Json count = answer_of(url, "eth_getTransactionCount", {from, "latest"}).at("result");
    const bool is_next = !is_late && quantity(count) == Bigint(static_cast<std::int64_t>(nonce));
    return is_next ? Json() : refusal("Nonce too high. Expected another one.");
  });
  constexpr int kPayments = 40;
  ChainProject project(odd.url(), sender.key, payments_at_once(kPayments));
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(count_of(node, sender.address) == kPayments);
  CHECK(odd.asked("eth_sendRawTransaction").size() <= 2 * kPayments);
}
