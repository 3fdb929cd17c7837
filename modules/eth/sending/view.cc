#include "modules/eth/sending/view.h"

namespace runbook::eth {

namespace {

constexpr std::size_t kMany = 8;

/// Refuses the receipt of a block that lacks what its transaction is judged by.
void expect_whole(const Json& receipt) {
  if (receipt.is_object() && receipt.value("blockHash", Json()).is_string()) {
    for (const char* part : {"transactionHash", "blockNumber", "status"}) {
      node_text(receipt, part);
    }
  }
}

}  // namespace

// One batch, so that it is of one moment where one node answers. Of many that wait in flight only
// the next one, and those whose nonce is used up, need more than the count: a block names all that
// is in it.
Task<ChainObservation> ChainView::look(const TransactionIntent& intent) {
  const std::string sender = "0x" + to_hex(intent.sender);
  if (queue_->active.size() > kMany) {
    Json params = Json::array({sender, "latest"});
    const JsonRpcAnswer count =
        co_await client_.ask("eth_getTransactionCount", std::move(params), call_.cancel());
    if (count.error.is_null() && node_number(count.result) < intent.nonce) {
      ChainObservation seen;
      seen.count = node_number(count.result);
      co_return seen;
    }
  }
  std::vector<JsonRpcCall> calls = {{"eth_getBlockByNumber", Json::array({"latest", false})},
                                    {"eth_getTransactionCount", Json::array({sender, "latest"})}};
  for (const Alternative& alternative : intent.alternatives) {
    if (!alternative.hash.empty()) {
      calls.push_back({"eth_getTransactionReceipt", Json::array({alternative.hash})});
    }
  }
  const std::size_t receipts_end = calls.size();
  if (prove_at) {
    calls.push_back({"eth_getTransactionCount", Json::array({sender, hex_number(*prove_at)})});
  }
  if (check_at) {
    calls.push_back({"eth_getBlockByNumber", Json::array({hex_number(*check_at), false})});
  }
  const std::vector<JsonRpcAnswer> answers =
      co_await client_.ask_all(std::move(calls), call_.cancel());
  ChainObservation seen = read_moment(answers);
  for (std::size_t i = 2; i < receipts_end; ++i) {
    expect_whole(answers[i].result);
    seen.receipts.push_back(answers[i].error.is_null() ? std::optional(answers[i].result)
                                                       : std::nullopt);
  }
  std::size_t next = receipts_end;
  if (prove_at) {
    const JsonRpcAnswer& answer = answers[next++];
    if (answer.error.is_null() && node_number(answer.result) > intent.nonce) {
      consumed_at = prove_at;
    }
    prove_at.reset();
  }
  if (check_at) {
    const JsonRpcAnswer& answer = answers[next];
    if (answer.error.is_null() && answer.result.is_object()) {
      seen.canonical = node_text(answer.result, "hash");
    }
    check_at.reset();
  }
  seen.consumed_at = consumed_at;
  co_return seen;
}

ChainObservation ChainView::read_moment(const std::vector<JsonRpcAnswer>& answers) {
  ChainObservation seen;
  if (answers[0].error.is_null() && answers[0].result.is_object()) {
    head = client_.take_head(answers[0].result);
    seen.head = head.number;
    if (head.number != queue_->head) {
      queue_->head = head.number;
      queue_->head_since = call_.host().loop.clock().steady();
    }
  }
  if (answers[1].error.is_null()) {
    seen.count = node_number(answers[1].result);
  }
  return seen;
}

}  // namespace runbook::eth
