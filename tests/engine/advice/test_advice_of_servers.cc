// What is advised after a failure of a server or a chain. All of these are stand-ins.

#include <map>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "engine/base/numbers/hash.h"
#include "engine/base/numbers/keccak.h"
#include "examples/demo/chainlink/stand_in.h"
#include "tests/modules/eth/canned_node.h"
#include "tests/support/advice.h"
#include "tests/support/catch.h"
#include "tests/support/http_server.h"
#include "tests/support/tls_server.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// A port of this test that takes no connection until a server is started on it.
class DeafPort {
 public:
  DeafPort() {
    socket_.open(Tcp::v4());
    socket_.set_option(Tcp::socket::reuse_address(true));
    socket_.bind({boost::asio::ip::address_v4::loopback(), 0});
  }
  int number() const { return socket_.local_endpoint().port(); }

 private:
  using Tcp = boost::asio::ip::tcp;
  boost::asio::io_context context_;
  Tcp::socket socket_{context_};
};

Json refusal(int code, const std::string& message, const Json& data = nullptr) {
  return {{"result", nullptr}, {"error", {{"code", code}, {"message", message}, {"data", data}}}};
}

/// What a node says to `method` while the file "wrong" is there: a patch of the right answer.
struct ChainCause {
  Cause cause;
  std::string method;
  Json wrong;
  std::size_t sent = 0;  ///< different transactions in the end
};

const std::string kAccount = "{ url = 'URL', key = secret('key', { file = 'key' }), ";
const std::string kTo = "to = '0x5FbDB2315678afecb367f032d93F642f64180aa3', ";
const std::string kPay = "require('eth').transfer " + kAccount + kTo + "value = 7";

/// It began on the right one.
Cause on_another_chain() {
  return {.code = "RB1209",
          .line = "check 'ready' chain:transfer { " + kTo + "value = 7 }",
          .header = "local chain = require('eth').chain " + kAccount + "}",
          .start = "rm wrong; runbook run r.lua; touch wrong; runbook resume"};
}

const std::vector<ChainCause> kChainCauses = {
    {{"RB0711",
      "require('eth').balance { '0x5FbDB2315678afecb367f032d93F642f64180aa3', url = 'URL' }"},
     "eth_getBalance",
     refusal(-32601, "the method does not exist")},
    {{"RB1016", kPay + ", chain_id = 31337 }"}, "eth_chainId", {{"result", "0x1"}}, 1},
    {{.code = "RB1016",
      .line = "chain:transfer { " + kTo + "value = 7 }",
      .header = "local chain = require('eth').chain " + kAccount + "chain_id = 31337 }"},
     "eth_chainId",
     {{"result", "0x1"}},
     1},
    {{"RB1011", kPay + " }"},
     "eth_estimateGas",
     refusal(-32000, "insufficient funds for gas * price + value"),
     1},
    {{"RB1011", kPay + ", gas = 21000 }"},
     "eth_sendRawTransaction",
     refusal(-32000, "insufficient funds for gas * price + value"),
     1},
    {{"RB1010", "require('eth').send " + kAccount + kTo + "'pause()' }"},
     "eth_estimateGas",
     refusal(3, "execution reverted", "0x"),
     1},
    {{"RB1010", "require('eth').send " + kAccount + kTo + "'pause()' }"},
     "eth_getTransactionReceipt",
     {{"result", {{"status", "0x0"}}}},
     2},
    {{"RB1012", kPay + ", timeout = '1s' }"},
     "eth_getTransactionReceipt",
     {{"result", nullptr}},
     1},
    {on_another_chain(), "eth_chainId", {{"result", "0x1"}}, 1},
    {on_another_chain(),
     "eth_getBlockByNumber",
     {{"result", {{"hash", "0x" + std::string(64, 'c')}}}},
     1},
    {{"RB1013", kPay + ", fees = { max_fee = 1000 } }"},
     "eth_getBlockByNumber",
     {{"result", {{"baseFeePerGas", "0xffff"}}}},
     1},
};

/// A chain of one block, which has all that was sent.
class SmallChain {
 public:
  explicit SmallChain(const ChainCause& cause) : cause_(cause) {}

  Json answer(const std::string& method, const Json& params, bool is_mended) {
    const bool is_wrong = method == cause_.method && !is_mended;
    if (method == "eth_sendRawTransaction" && !is_wrong) {
      const std::string raw = params.at(0).get<std::string>();
      const std::string hash = "0x" + to_hex(keccak256(from_hex(raw.substr(2))));
      sent_.emplace(hash, is_mended);
      return {{"result", hash}};
    }
    if (method == "eth_getTransactionReceipt") {
      return {{"result", receipt(params.at(0).get<std::string>(), is_mended)}};
    }
    Json right = {{"result", result(method, params, is_mended)}};
    if (is_wrong) {
      right.merge_patch(cause_.wrong);
    }
    return right;
  }
  std::size_t sent() const { return sent_.size(); }

 private:
  bool is_stuck(bool is_mended) const {
    return !is_mended && cause_.wrong == Json{{"result", nullptr}};
  }
  Json receipt(const std::string& hash, bool is_mended) const {
    const auto sent = sent_.find(hash);
    if (sent == sent_.end() || is_stuck(is_mended)) {
      return nullptr;
    }
    const bool reverted = cause_.sent == 2 && !sent->second;
    return {{"transactionHash", hash}, {"blockNumber", "0x5"},
            {"blockHash", kBlock},     {"status", reverted ? "0x0" : "0x1"},
            {"gasUsed", "0x5208"},     {"effectiveGasPrice", "0x2"},
            {"logs", Json::array()}};
  }
  Json result(const std::string& method, const Json& params, bool is_mended) const {
    if (method == "eth_getBlockByNumber") {
      return {{"number", "0x5"},
              {"hash", kBlock},
              {"baseFeePerGas", "0x1"},
              {"gasLimit", "0x1c9c380"},
              {"transactions", Json::array()},
              {"timestamp", "0x1"}};
    }
    if (method == "eth_getTransactionCount") {
      const bool is_none = params.at(1) != "pending" && is_stuck(is_mended);
      return "0x" + std::to_string(is_none ? 0 : sent_.size());
    }
    static const std::map<std::string, std::string> kOthers = {{"eth_blockNumber", "0x5"},
                                                               {"eth_chainId", "0x7a69"},
                                                               {"eth_getCode", "0x60"},
                                                               {"eth_estimateGas", "0x5208"}};
    const auto other = kOthers.find(method);
    return other == kOthers.end() ? "0x1" : other->second;
  }

  const std::string kBlock = "0x" + std::string(64, 'b');
  ChainCause cause_;
  std::map<std::string, bool> sent_;  ///< by hash: whether the chain was mended then
};

/// What is wrong with a Chainlink node until it is mended.
struct NodeCause {
  std::string code;
  Json fault;
  Json wrong = Json::object();  ///< settings
  Json right = Json::object();
};

Json status_fault(int status, const std::string& words = "no") {
  return {{"kind", "status"},
          {"path", "/v2/jobs"},
          {"method", "POST"},
          {"status", status},
          {"body", Json{{"errors", Json::array({Json{{"detail", words}}})}}.dump()},
          {"times", -1}};
}

const std::vector<NodeCause> kNodeCauses = {
    {"RB3401", {{"kind", "status"}, {"status", 502}, {"body", "no"}, {"times", -1}}},
    {"RB3402",
     {{"kind", "none"}},
     {{"password", "another password"}},
     {{"password", "a long node password"}}},
    {"RB3403", {{"kind", "limit"}, {"times", -1}}},
    {"RB3404", status_fault(400)},
    {"RB3405", status_fault(404)},
    {"RB3406", status_fault(400, "duplicate key value violates unique constraint")},
    {"RB3408", status_fault(400, "no such key bundle exists")},
    {"RB3407", {{"kind", "fail"}, {"path", "/v2/jobs"}, {"method", "POST"}, {"times", -1}}},
};

}  // namespace

TEST_CASE("the first line under Next helps once a server is there", "[cli][advice]") {
  const auto [code, line] =
      GENERATE(std::pair("RB0701", "http.get 'URL'"),
               std::pair("RB0701", "require('jsonrpc').call { 'URL', 'x', reads = true }"),
               std::pair("RB0701",
                         "require('eth').balance { '0x5FbDB2315678afecb367f032d93F642f64180aa3',\n"
                         "  url = 'URL', patience = '200ms' }"));
  const Folder folder;
  const DeafPort port;
  const std::string advice =
      advice_after({code, line}, folder, "http://127.0.0.1:" + std::to_string(port.number()));
  SmallChain chain({});
  const HttpServer server(
      [&chain](const SeenRequest& request) {
        const Json asked = request.body.empty() ? Json::object() : Json::parse(request.body);
        Json answer = chain.answer(asked.value("method", ""), asked.value("params", Json()), true);
        answer.update({{"jsonrpc", "2.0"}, {"id", asked.value("id", 0)}});
        return reply(200, answer.dump());
      },
      port.number());
  check_advice(advice, folder);
}

TEST_CASE("Next offers a check and then the mark if the response of a server was lost",
          "[cli][advice]") {
  const std::string line = GENERATE(as<std::string>(), "http.post { 'URL', body = 'x' }",
                                    "require('jsonrpc').call { 'URL', 'x' }");
  const Folder folder;
  const HttpServer server([](const SeenRequest&) { return Reply{"", true}; });
  const std::string advice = advice_after({"RB1207", line}, folder, server.url());
  CHECK(type(folder.path(), advice).exit == 0);
  const std::string mark = advice_in(type(folder.path(), "runbook resume").err).at(1);
  check_advice(mark + "; runbook resume", folder);
  CHECK(server.seen().size() == 1);
}

TEST_CASE("the first line under Next helps once a certificate is trusted", "[cli][advice]") {
  const Folder folder;
  const TlsServer server("IP:127.0.0.1", reply(200, "{}").raw);
  folder.write("ca.pem", TlsServer("IP:127.0.0.1", "").certificate());
  const std::string advice =
      advice_after({"RB0703", "http.get { 'URL', ca_file = 'ca.pem' }"}, folder, server.url());
  folder.write("ca.pem", server.certificate());
  check_advice(advice, folder);
}

TEST_CASE("the first line under Next helps once libcurl is installed", "[cli][advice]") {
  const Folder folder;
  const HttpServer server([](const SeenRequest&) { return reply(200, "{}"); });
  const std::string advice = advice_after({.code = "RB0708",
                                           .line = "http.get 'URL'",
                                           .before = "mkdir lib; touch lib/libcurl.so.4",
                                           .start = "LD_LIBRARY_PATH=$PWD/lib runbook run r.lua"},
                                          folder, server.url());
  check_advice(advice, folder);
}

TEST_CASE("the first line under Next helps whatever a chain has said", "[cli][advice]") {
  const ChainCause cause = GENERATE(from_range(kChainCauses));
  const Folder folder;
  folder.write("key", "0x" + std::string(64, '1'));
  folder.write("wrong", "");
  SmallChain chain(cause);
  const CannedNode node([&](const std::string& method, const Json& params) {
    return chain.answer(method, params, !std::filesystem::exists(folder.path() / "wrong"));
  });
  const std::string advice = advice_after(cause.cause, folder, node.url());
  type(folder.path(), "rm wrong; touch ready");
  check_advice(advice, folder);
  CHECK(chain.sent() == cause.sent);
}

TEST_CASE("a cancelled payment that is not replaced is named, and the last line under Next ends it",
          "[cli][advice]") {
  const Folder folder;
  folder.write("key", "0x" + std::string(64, '1'));
  const ChainCause cause = {{.code = "RB1012",
                             .line = "chain:transfer { " + kTo + "value = 7, timeout = '1s' }",
                             .header = "local chain = require('eth').chain " + kAccount + "}"},
                            "eth_getTransactionReceipt",
                            {{"result", nullptr}},
                            1};
  SmallChain chain(cause);
  auto node = std::make_unique<CannedNode>([&](const std::string& method, const Json& params) {
    return chain.answer(method, params, false);
  });
  advice_after(cause.cause, folder, node->url());
  const Ran waits = type(folder.path(), "runbook cancel @last");
  INFO(waits.err);
  CHECK(waits.exit == 11);
  CHECK_THAT(waits.err,
             ContainsSubstring("it will be cancelled when this zero-value transfer with the "
                               "same nonce is mined"));
  REQUIRE(advice_in(waits.err).size() == 2);
  const bool is_gone = GENERATE(false, true);
  if (is_gone) {
    node.reset();
    CHECK(type(folder.path(), "runbook cancel @last").exit != 0);
  }
  const Ran ended = type(folder.path(), advice_in(waits.err).back());
  INFO(ended.err);
  CHECK(ended.exit == 0);
  CHECK_THAT(ended.err, ContainsSubstring("this call may still take effect: eth.transfer"));
  CHECK_THAT(type(folder.path(), "runbook run r.lua --until a").err,
             !ContainsSubstring("RB0106"));  // nothing is in the way of the next run
}

TEST_CASE("the first line under Next helps whatever a Chainlink node has said", "[cli][advice]") {
  const NodeCause cause = GENERATE(from_range(kNodeCauses));
  const Folder folder;
  folder.write("password", "a long node password");
  ChainlinkNode node;
  node.change(cause.wrong);
  node.fault(cause.fault);
  const std::string advice = advice_after(
      {cause.code, R"(require('chainlink').create_job { url = 'URL', email = 'admin@chain.link',
  password = secret('node', { file = 'password' }), timeout = '3s', toml = [[
type = "bootstrap"
schemaVersion = 1
name = "boot"
contractID = "0x71101637b08264dB5102fCe89d9090b2233bb57C"
relay = "evm"

[relayConfig]
chainID = "11155111"]] })"},
      folder, node.url());
  node.fault({{"kind", "none"}});
  node.change(cause.right);
  check_advice(advice, folder);
  CHECK(node.count("jobs_created") == 1);
}
