// Answers that no sound node gives: each ends as an error that says what was wrong with it.
#include <csignal>

#include "tests/modules/eth/canned_node.h"
#include "tests/modules/recorded_call.h"
#include "tests/support/expect_error.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kPayerKey =
    "0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80";
constexpr const char* kPayer = "0xf39fd6e51aad88f6f4ce6ab8827279cfffb92266";
const std::string kHashOfAll = "0x" + std::string(64, 'a');
const std::string kBeyond256Bits = "0x1" + std::string(64, '0');
const std::string kMostOf256Bits = "0x" + std::string(64, 'f');

Json mined_receipt() {
  return {{"transactionHash", kHashOfAll},
          {"blockNumber", "0x5"},
          {"blockHash", kHashOfAll},
          {"status", "0x1"},
          {"gasUsed", "0x5208"},
          {"effectiveGasPrice", "0x1"},
          {"from", kPayer},
          {"to", kPayer},
          {"logs", Json::array()}};
}

/// A chain whose newest block is 6, and which mines what it is sent in block 5. `odd` returns null
/// where it answers as usual.
CannedNode chain_with(CannedNode::Answer odd) {
  return CannedNode([odd = std::move(odd), is_paid = false](const std::string& method,
                                                            const Json& params) mutable -> Json {
    is_paid = is_paid || method.starts_with("eth_send");
    if (Json answer = odd(method, params); !answer.is_null()) {
      return answer;
    }
    if (method == "eth_getBlockByNumber") {
      return {{"result", {{"number", "0x6"}, {"hash", kHashOfAll}}}};
    }
    if (method == "eth_getTransactionReceipt") {
      return {{"result", mined_receipt()}};
    }
    return {{"result", method == "eth_getTransactionCount" && !is_paid ? "0x0" : "0x1"}};
  });
}

CannedNode::Answer saying(std::string method, Json result) {
  return [method = std::move(method), result = std::move(result)](const std::string& asked,
                                                                  const Json&) -> Json {
    return asked == method ? Json{{"result", result}} : Json();
  };
}

/// Sends a transaction on such a chain.
Json sent(const CannedNode::Answer& odd, const Json& more = {{"key", kPayerKey}},
          const std::string& function = "transfer") {
  std::signal(SIGPIPE, SIG_IGN);
  const CannedNode node = chain_with(odd);
  CallFixture calls(eth_module());
  calls.vault.add("key", kPayerKey);
  Json options = {{"url", node.url()}};
  if (function == "transfer") {
    options.update({{"to", kPayer}, {"value", 1}});
  }
  options.update(more);
  return calls.run_once(function, options);
}

}  // namespace

TEST_CASE("A receipt that lacks what a payment is judged by leaves it open", "[eth]") {
  CHECK(sent(saying("eth_getTransactionReceipt", mined_receipt())).at("status") == 1);
  for (const char* part : {"transactionHash", "blockNumber", "status"}) {
    for (const Json& odd : {Json(), Json(1)}) {
      Json receipt = mined_receipt();
      receipt[part] = odd;
      const Error error = expect_error(Code::transaction_open,
                                       [&] { sent(saying("eth_getTransactionReceipt", receipt)); });
      CHECK_THAT(error.message,
                 ContainsSubstring(std::string("expected a string for \"") + part + "\""));
    }
  }
}

TEST_CASE("A block without a hash does not confirm a payment", "[eth]") {
  const auto without_hash = [](const std::string& method, const Json& params) -> Json {
    return method == "eth_getBlockByNumber" && params.at(0) == "0x5"
               ? Json{{"result", {{"number", "0x5"}, {"hash", nullptr}}}}
               : Json();
  };
  const Error error = expect_error(Code::transaction_open, [&] {
    sent(without_hash, {{"key", kPayerKey}, {"confirmations", 2}});
  });
  CHECK_THAT(error.message, ContainsSubstring("expected a string for \"hash\""));
}

TEST_CASE("Nothing is signed by numbers that no chain has", "[eth]") {
  const auto [method, result] = GENERATE(table<std::string, Json>({
      {"eth_estimateGas", "0x10000000000000000"},
      {"eth_estimateGas", "0x8000000000000000"},
      {"eth_estimateGas", nullptr},
      {"eth_gasPrice", kMostOf256Bits},
      {"eth_getBlockByNumber",
       {{"number", "0x6"}, {"hash", kHashOfAll}, {"baseFeePerGas", kMostOf256Bits}}},
  }));
  INFO(method << " " << result);
  const Error error =
      expect_error(Code::jsonrpc_invalid, [&, m = method, r = result] { sent(saying(m, r)); });
  CHECK_THAT(error.message, ContainsSubstring("the node returned"));
  CHECK(error.effect == EffectDone::none);
}

TEST_CASE("What a node signs is bytes, and what it creates has an address", "[eth]") {
  expect_error(Code::signer_mismatch, [] {
    sent(saying("eth_signTransaction", "0xno"), {{"account", kPayer}});
  });
  const Json artifact = {{"abi", Json::array()}, {"bytecode", "0x00"}};
  const Error error = expect_error(Code::jsonrpc_invalid, [&] {
    sent(saying("eth_getTransactionReceipt", mined_receipt()),
         {{"key", kPayerKey}, {"artifact", artifact}}, "deploy");
  });
  CHECK(error.effect == EffectDone::unknown);
}

TEST_CASE("A read says what is wrong with its answer", "[eth]") {
  const auto with = [](const char* part, Json value) {
    Json receipt = mined_receipt();
    receipt[part] = std::move(value);
    return receipt;
  };
  const Json of_hash = {{"hash", kHashOfAll}};
  const Json of_data = {{"to", kPayer}, {"data", "0x01"}};
  const char* const receipt = "eth_getTransactionReceipt";
  const auto [function, options, method, result,
              words] = GENERATE_COPY(table<std::string, Json, std::string, Json, std::string>({
      {"receipt", of_hash, receipt, with("from", "0x12"), "\"0x12\" is not an address"},
      {"receipt", of_hash, receipt, with("effectiveGasPrice", kMostOf256Bits), "invalid fee"},
      {"wait", of_hash, receipt, with("blockNumber", nullptr), "\"blockNumber\""},
      {"wait", of_hash, receipt, "mined", "\"blockNumber\""},
      {"balance", {{"address", kPayer}}, "eth_getBalance", kBeyond256Bits, "256 bits"},
      {"call", of_data, "eth_call", "0xno", "\"0xno\", expected hex"},
      {"call", of_data, "eth_call", 7, "7, expected hex"},
      {"logs", {{"from_block", "safe"}}, "eth_getBlockByNumber", {{"hash", "0x"}}, "\"number\""},
  }));
  INFO(function << " " << result);
  const CannedNode node = chain_with(saying(method, result));
  const Error error =
      expect_error(Code::jsonrpc_invalid, [&, f = function, o = options] { node.call(f, o); });
  CHECK_THAT(error.message, ContainsSubstring(words));
}
