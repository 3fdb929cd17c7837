#include "modules/eth/sending/gas.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/io/rpc/node_answer.h"
#include "modules/eth/chain/current_state.h"
#include "modules/eth/chain/read.h"
#include "modules/eth/chain/revert_error.h"
#include "modules/eth/nonces/sender_queue.h"
#include "modules/eth/sending/description.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

std::string reason_of(const Json& error) {
  const Json message = error.value("message", Json());
  return message.is_string() ? message.get<std::string>() : error.dump();
}

/// Returns the estimate, or the node's error as an object.
ChainRead estimate_at(const Json& transaction, const char* block) {
  ChainRead read;
  read.request = {"eth_estimateGas", Json::array({transaction})};
  read.take = [](const JsonRpcAnswer& answer) {
    return answer.error.is_null() ? Json(node_number(answer.result)) : answer.error;
  };
  read.next = [without_block = read](const JsonRpcAnswer& answer) {
    return takes_no_block(answer.error) ? std::optional(without_block) : std::nullopt;
  };
  read.request.params.push_back(block);
  return read;
}

/// The pending state includes the transactions in flight, but cannot be pinned to a block. After a
/// receipt, the estimate at the head therefore counts too, and the larger success is used.
Task<Json> estimate(Call& call, ChainClient& client, const TransactionIntent& intent) {
  const Json transaction = node_transaction(intent);
  std::vector<ChainRead> reads;
  reads.push_back(estimate_at(transaction, "pending"));
  const std::uint64_t required = co_await required_block(call, client);
  if (required > 0) {
    reads.push_back(estimate_at(transaction, "latest"));
  }
  const std::vector<Json> estimates = co_await ask_all(call, client, std::move(reads));
  const Json& pending = estimates.front();
  const Json& at_head = estimates.back();
  if (!at_head.is_number()) {
    co_return pending;
  }
  if (pending.is_number()) {
    co_return std::max(pending, at_head);
  }
  // An earlier transaction of the sender may be the cause. Then this one would revert too.
  const bool has_others_in_flight = !queue_of(call, intent.sender)->active.empty();
  co_return has_others_in_flight ? pending : at_head;
}

/// Throws if the sender's balance explains why the node could not estimate the transaction.
Task<void> expect_funds(Call& call, ChainClient& client, const TransactionIntent& intent,
                        std::string subject, Json error) {
  const bool is_reported = reports_low_balance(error);
  if (!is_reported && intent.value == Bigint()) {
    co_return;
  }
  Json params = Json::array({"0x" + to_hex(intent.sender), "latest"});
  const JsonRpcAnswer answer =
      co_await client.ask("eth_getBalance", std::move(params), call.cancel());
  if (!answer.result.is_string()) {
    co_return;  // the caller reports the node's own error
  }
  const Bigint balance = node_quantity(answer.result);
  if (is_reported || balance < intent.value) {
    const std::string sender = checksum_address(intent.sender);
    refuse(Code::transaction_refused,
           fmt::format("{}: the sender {} has {}, but needs {} plus gas{}. The node reports: {}",
                       subject, sender, ether_text(balance), ether_text(intent.value),
                       balance < intent.value ? "" : ", after its pending transactions",
                       reason_of(error)),
           fmt::format("fund {} or lower the value, then runbook resume", sender));
  }
}

std::string estimation_hint(const std::string& reason) {
  const auto mentions = [&reason](const char* text) {
    return reason.find(text) != std::string::npos;
  };
  if (mentions("invalid opcode") || mentions("Opcode") || mentions("NotActivated")) {
    return "check that the contract was compiled for an EVM version that the chain supports";
  }
  if (mentions("code size") || mentions("SizeLimit")) {
    return "the contract exceeds the size limit: enable the optimizer, or split the contract";
  }
  return "if the transaction is correct, set its gas limit: gas = 100000";
}

}  // namespace

Task<std::uint64_t> gas_for(Call& call, ChainClient& client, const TransactionIntent& intent,
                            const TransactionRequest& request) {
  const std::optional<std::uint64_t> given = count_option(call.options(), "gas");
  if (given) {
    co_return *given;
  }
  const Json result = co_await estimate(call, client, intent);
  if (!result.is_number()) {
    if (revert_data(result)) {
      throw revert_error(request.subject, request.abi, result);
    }
    co_await expect_funds(call, client, intent, request.subject, result);
    const std::string reason = reason_of(result);
    refuse(Code::transaction_refused,
           fmt::format("{}: gas estimation failed: {}", request.subject, reason),
           estimation_hint(reason));
  }
  const Head head = co_await client.recent_head(call.cancel());
  co_return gas_of(result.get<std::uint64_t>(), head.gas_limit);
}

}  // namespace runbook::eth
