#include "modules/eth/sending/gas.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/base/log.h"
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

constexpr std::uint64_t kPlainTransferGas = 21'000;
/// The client repeats a read after an unrecognized error, which may mean "unsupported" here.
constexpr std::chrono::milliseconds kAccessListTimeout{5'000};

/// The URLs at which eth_createAccessList has not worked in this session.
struct NodesWithoutAccessLists {
  std::set<std::string> urls;
};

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
Task<Json> estimate(Call& call, ChainClient& client, const TransactionIntent& intent,
                    Json transaction) {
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

Task<std::uint64_t> estimated_gas(Call& call, ChainClient& client, const TransactionIntent& intent,
                                  const TransactionRequest& request) {
  Json transaction = node_transaction(intent);
  const Json result = co_await estimate(call, client, intent, std::move(transaction));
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
  co_return result.get<std::uint64_t>();
}

JsonRpcCall access_list_request(const TransactionIntent& intent) {
  return {"eth_createAccessList", Json::array({node_transaction(intent), "pending"})};
}

/// Returns the gas that a successful execution without a limit has used, or 0.
std::uint64_t unlimited_gas_in(const JsonRpcAnswer& answer) {
  const std::string& used = string_field(answer.result, "gasUsed");
  const bool has_failed = !string_field(answer.result, "error").empty();
  return has_failed || !used.starts_with("0x") ? 0 : node_number(used);
}

Task<void> cancel_after_timeout(Loop& loop, CancelPtr request) {
  try {
    co_await loop.sleep(kAccessListTimeout, request);
  } catch (const Cancelled&) {
    co_return;
  }
  request->request(CancelReason::sibling);
}

/// Returns the gas that the transaction uses without a limit, or 0 if the node does not tell.
Task<std::uint64_t> unlimited_gas(Call& call, ChainClient& client,
                                  const TransactionIntent& intent) {
  std::set<std::string>& without = call.host().of_session<NodesWithoutAccessLists>().urls;
  if (without.contains(client.endpoint().url)) {
    co_return 0;
  }
  const CancelPtr request = call.cancel()->child();
  call.host().loop.spawn(cancel_after_timeout(call.host().loop, request));
  JsonRpcCall read = access_list_request(intent);
  std::uint64_t used = 0;
  bool is_supported = false;
  try {
    const JsonRpcAnswer answer = co_await client.ask(read.method, std::move(read.params), request);
    used = unlimited_gas_in(answer);
    is_supported = answer.error.is_null() || revert_data(answer.error).has_value() ||
                   reports_low_balance(answer.error);
  } catch (const Cancelled&) {
    if (call.cancel()->requested()) {
      throw;
    }
  } catch (const Error& error) {  // a gateway may reject an unknown method with an HTTP status
    log_debug(error.message);
  }
  request->request(CancelReason::sibling);
  if (!is_supported) {
    without.insert(client.endpoint().url);
  }
  co_return used;
}

/// Returns the gas that the transaction uses without a limit, or 0 if an estimate covers it. That
/// figure includes the cost of the access list, which is high on rollups and since EIP-7981, so the
/// estimate gets the same list.
Task<std::uint64_t> underestimated_gas(Call& call, ChainClient& client,
                                       const TransactionIntent& intent) {
  JsonRpcCall read = access_list_request(intent);
  const JsonRpcAnswer answer = co_await ask_current(call, client, std::move(read));
  const std::uint64_t used = unlimited_gas_in(answer);
  if (used == 0) {
    co_return 0;
  }
  Json transaction = node_transaction(intent);
  transaction["accessList"] = answer.result.value("accessList", Json::array());
  const Json with_list = co_await estimate(call, client, intent, std::move(transaction));
  co_return with_list.is_number() && with_list.get<std::uint64_t>() >= used ? 0 : used;
}

}  // namespace

// A node estimates the lowest limit at which the transaction succeeds. If a contract ignores the
// failure of an inner call, that limit starves the call.
Task<std::uint64_t> gas_for(Call& call, ChainClient& client, const TransactionIntent& intent,
                            const TransactionRequest& request) {
  const std::optional<std::uint64_t> given = count_option(call.options(), "gas");
  if (given) {
    co_return *given;
  }
  std::uint64_t estimated = co_await estimated_gas(call, client, intent, request);
  const Head head = co_await client.recent_head(call.cancel());
  std::uint64_t limit = gas_of(estimated, head.gas_limit);
  if (estimated <= kPlainTransferGas) {  // no code has run
    co_return limit;
  }
  std::uint64_t used = co_await unlimited_gas(call, client, intent);
  if (used > limit) {  // the two responses may describe different states, so ask again
    estimated = co_await estimated_gas(call, client, intent, request);
    limit = gas_of(estimated, head.gas_limit);
    used = co_await underestimated_gas(call, client, intent);
  }
  if (used > limit) {
    refuse(
        Code::transaction_refused,
        fmt::format("{}: the node estimates {} gas, but the transaction uses {} without a limit. "
                    "An inner call would run out of gas, and the contract would ignore that",
                    request.subject, estimated, used),
        fmt::format("if the call should need that much, set gas = {}, then runbook resume\n"
                    "otherwise an inner call fails at any limit, as a repeated CREATE2 does",
                    gas_of(used, head.gas_limit)));
  }
  co_return limit;
}

}  // namespace runbook::eth
