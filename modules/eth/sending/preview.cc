#include "modules/eth/sending/preview.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/io/rpc/node_answer.h"
#include "modules/eth/chain/fork.h"
#include "modules/eth/chain/revert_error.h"
#include "modules/eth/sending/call.h"
#include "modules/eth/sending/called_contract.h"
#include "modules/eth/sending/description.h"
#include "modules/eth/sending/gas.h"
#include "modules/eth/sending/result.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {
namespace {

constexpr std::int64_t kMostBlocksMined = 256;  ///< for the confirmations of one transaction

/// An account's planned transactions and transfers so far.
struct PlannedAccount {
  std::uint64_t transactions = 0;
  Bigint received;                     ///< from skipped transactions; a fork counts that itself
  Bigint value, fees;                  ///< without a fork, `fees` has those that could be estimated
  std::optional<Bigint> real_balance;  ///< read before its first transaction
};

struct PlannedTransactions {
  std::map<std::string, PlannedAccount> accounts;  ///< by account_resource()
  std::uint64_t skipped = 0;
  std::unique_ptr<Latch> fork_is_free;
};

PlannedAccount& planned_account(Call& call, const ChainIdentity& chain,
                                const std::string& address) {
  return call.host().of_session<PlannedTransactions>().accounts[account_resource(chain, address)];
}

Task<Bigint> latest_balance(Call& call, ChainClient& client, std::string address) {
  Json params = Json::array({"0x" + to_hex(address), "latest"});
  const Json balance = co_await client.read("eth_getBalance", std::move(params), call.cancel());
  co_return node_quantity(balance);
}

void note_total_cost(Call& call, const TransactionIntent& intent, const PlannedAccount& sender) {
  const Bigint total = sender.value + sender.fees;
  const Bigint balance = sender.real_balance.value_or(Bigint());
  std::string cost = fmt::format(
      "{} on chain {} ({} transaction{}, {} in fees); its balance is {}.", ether_text(total),
      intent.chain.chain_id, sender.transactions, sender.transactions == 1 ? "" : "s",
      ether_text(sender.fees), ether_text(balance));
  if (!uses_fork(call) && balance + sender.received < total) {
    cost += fmt::format("\nWarning: it is short of {}, unless another step funds it.",
                        ether_text(total - balance - sender.received));
  }
  const std::string key = account_resource(intent.chain, intent.sender);
  const std::string start = checksum_address(intent.sender) + " would spend ";
  call.host().simulation->notes[key] = start + (uses_fork(call) ? "" : "about ") + cost;
  call.host().simulation->partial_notes[key] = start + "at least " + cost;
}

/// Sets the intent's gas limit, and returns the fees that the real call would offer now.
Task<Fees> price_transaction(Call& call, ChainClient& client, TransactionIntent& intent,
                             const TransactionRequest& request) {
  const FeeLimits limits = read_fee_limits(call.options().value("fees", Json()));
  intent.gas = co_await gas_for(call, client, intent, request);
  if (uses_fork(call) && call.flag("free_gas")) {
    Fees none;
    none.gas_price = Bigint();
    co_return none;
  }
  const FeeData market = co_await real_client_of(call).fee_data(call.cancel());
  co_return first_fees(market, Bigint(static_cast<std::int64_t>(intent.gas)), limits);
}

/// With the option `gas` there is no estimate that would find a revert, or that it is too low.
Task<void> expect_no_revert(Call& call, ChainClient& client, const TransactionIntent& intent,
                            const TransactionRequest& request) {
  Json transaction = node_transaction(intent);
  transaction["gas"] = hex_number(intent.gas);
  Json params = Json::array({std::move(transaction), "latest"});
  const JsonRpcAnswer answer = co_await client.ask("eth_call", std::move(params), call.cancel());
  if (!answer.error.is_null() && revert_data(answer.error)) {
    throw revert_error(request.subject, request.abi, answer.error);
  }
  const std::string reason = answer.error.is_object() ? string_field(answer.error, "message") : "";
  for (const char* text : {"out of gas", "OutOfGas", "intrinsic gas"}) {
    if (reason.find(text) != std::string::npos || proves_invalid(answer.error)) {
      refuse(Code::transaction_refused, fmt::format("{}: {}", request.subject, reason),
             "raise the option gas, or omit it to use the node's estimate");
    }
  }
}

Preview estimated_preview(const TransactionIntent& intent, const Fees& fees) {
  const Bigint most = fees.most() * Bigint(static_cast<std::int64_t>(intent.gas));
  Preview preview = Preview::change(fmt::format("from {}, nonce {}, gas limit {}, fee at most {}",
                                                checksum_address(intent.sender), intent.nonce,
                                                intent.gas, ether_text(most)));
  preview.result = {{"from", checksum_address(intent.sender)},
                    {"nonce", intent.nonce},
                    {"status", 1},
                    {"to", nullptr},
                    {"address", nullptr}};
  if (intent.to.empty()) {
    const std::string address = checksum_address(create_address(intent.sender, intent.nonce));
    preview.result["address"] = address;
    preview.note += "\nexpected address " + address;
  } else {
    preview.result["to"] = checksum_address(intent.to);
  }
  return preview;
}

Task<Preview> estimate_on_node(Call& call, ChainClient& client, TransactionIntent intent,
                               const TransactionRequest& request) {
  // Counted before the first wait, so that concurrent calls get their nonces in order.
  PlannedTransactions& planned = call.host().of_session<PlannedTransactions>();
  PlannedAccount& sender = planned_account(call, intent.chain, intent.sender);
  PlannedAccount& receiver = planned_account(call, intent.chain, intent.to);
  const bool is_first = planned.skipped++ == 0;
  const std::uint64_t earlier = sender.transactions++;
  receiver.received = receiver.received + intent.value;
  call.host().simulation->notes["eth"] =
      "Transactions were not executed, so later steps do not see their effects. To rehearse them "
      "on a local fork of the chain, add --fork.";
  sender.value = sender.value + intent.value;
  try {
    if (!sender.real_balance) {
      sender.real_balance = co_await latest_balance(call, client, intent.sender);
    }
    note_total_cost(call, intent, sender);
    const Fees fees = co_await price_transaction(call, client, intent, request);
    if (call.has("gas")) {
      co_await expect_no_revert(call, client, intent, request);
    }
    const std::string address = "0x" + to_hex(intent.sender);
    const std::uint64_t count = co_await client.count(address, "pending", call.cancel());
    intent.nonce = count + earlier;
    sender.fees = sender.fees + fees.most() * Bigint(static_cast<std::int64_t>(intent.gas));
    note_total_cost(call, intent, sender);
    Preview preview = estimated_preview(intent, fees);
    if (!is_first && !intent.to.empty() && !intent.data.empty()) {
      preview.note += "\nestimated without the transactions before it";
    }
    co_return preview;
  } catch (const Error&) {
    if (is_first) {  // a later one may fail only because the earlier ones were skipped
      --planned.skipped;
      --sender.transactions;
      sender.value = sender.value - intent.value;
      receiver.received = receiver.received - intent.value;
    }
    throw;
  }
}

/// Returns the sender's next nonce on the fork. Its pending transactions on the real node are not
/// on the fork, but they use up nonces.
Task<std::uint64_t> next_fork_nonce(Call& call, ChainClient& client, std::string address) {
  const std::uint64_t real = co_await real_client_of(call).count(address, "pending", call.cancel());
  const std::uint64_t forked = co_await client.count(address, "latest", call.cancel());
  if (real > forked) {
    Json params = Json::array({address, hex_number(real)});
    co_await fork_of(call).execute("anvil_setNonce", std::move(params), call.cancel());
  }
  co_return std::max(real, forked);
}

/// Returns the receipt. Uses the real base fee, which would fall with each block of the fork.
Task<Json> mine_on_fork(Call& call, ChainClient& client, Json transaction, std::string subject) {
  ChainFork& fork = fork_of(call);
  const FeeData market = co_await real_client_of(call).fee_data(call.cancel());
  const Bigint price = call.flag("free_gas") ? Bigint() : market.base_fee.value_or(Bigint());
  Json base_fee = Json::array({price.hex()});
  co_await fork.execute("anvil_setNextBlockBaseFeePerGas", std::move(base_fee), call.cancel());
  Json params = Json::array({std::move(transaction)});
  Json hash;
  try {
    hash = co_await fork.execute("eth_sendTransaction", std::move(params), call.cancel());
  } catch (const Error& error) {
    if (error.code != Code::jsonrpc_error) {
      throw;
    }
    refuse(Code::transaction_refused, fmt::format("{}: {}", subject, error.message));
  }
  fork.has_transactions = true;
  const std::int64_t depth =
      std::clamp<std::int64_t>(call.integer_or("confirmations", 1), 1, kMostBlocksMined);
  Json blocks = Json::array({Bigint(depth).hex()});
  co_await fork.execute("anvil_mine", std::move(blocks), call.cancel());
  Json receipt = co_await client.receipt(hash.get<std::string>(), call.cancel());
  if (receipt.is_null()) {
    Json dropped = Json::array({hash});
    co_await fork.execute("anvil_dropTransaction", std::move(dropped), call.cancel());
    abandon_step("the fork did not mine the transaction");
  }
  co_return receipt;
}

Task<Preview> execute_on_fork(Call& call, ChainClient& client, TransactionIntent intent,
                              const TransactionRequest& request) {
  PlannedAccount& sender = planned_account(call, intent.chain, intent.sender);
  call.host().simulation->notes["eth"] =
      "Transactions were executed on a local fork. Their hashes and block numbers are simulated, "
      "and will differ in a real run.";
  if (!sender.real_balance) {
    sender.real_balance = co_await latest_balance(call, real_client_of(call), intent.sender);
    note_total_cost(call, intent, sender);
  }
  const Fees fees = co_await price_transaction(call, client, intent, request);
  const std::string address = "0x" + to_hex(intent.sender);
  intent.nonce = co_await next_fork_nonce(call, client, address);
  Json transaction = node_transaction(intent, fees);
  const Json receipt = co_await mine_on_fork(call, client, std::move(transaction), request.subject);
  const Bigint gas = node_quantity(receipt.value("gasUsed", Json()));
  const Bigint fee = gas * node_quantity(receipt.value("effectiveGasPrice", Json())) +
                     node_quantity(receipt.value("l1Fee", Json("0x0")));
  const bool has_reverted = string_field(receipt, "status") == "0x0";
  ++sender.transactions;
  sender.fees = sender.fees + fee;
  sender.value = sender.value + (has_reverted ? Bigint() : intent.value);
  note_total_cost(call, intent, sender);
  if (has_reverted) {
    const Error reverted = co_await revert_of(call, client, intent, receipt, request);
    throw Error(reverted);
  }
  Preview preview = Preview::change(fmt::format(
      "from {}, nonce {}, gas {}, fee {}\nsimulated hash {}", checksum_address(intent.sender),
      intent.nonce, gas.text(), ether_text(fee), node_text(receipt, "transactionHash")));
  preview.result = co_await result_of(call, client, intent, receipt);
  preview.is_complete = true;
  preview.is_simulated = true;
  if (intent.to.empty()) {
    preview.note += "\nexpected address " + node_text(preview.result, "address");
  }
  co_return preview;
}

/// The fork may have other rules than the chain, so the real node estimates the first transaction.
Task<Preview> rehearse(Call& call, ChainClient& client, const TransactionIntent& intent,
                       const TransactionRequest& request) {
  const bool is_compared = fork_of(call).is_unmodified() && !call.has("gas");
  if (is_compared) {
    co_await gas_for(call, real_client_of(call), intent, request);
  }
  try {
    co_return co_await execute_on_fork(call, client, intent, request);
  } catch (Error& error) {
    const bool is_about_rules = error.message.find("SizeLimit") != std::string::npos ||
                                error.message.find("code size") != std::string::npos ||
                                error.message.find("NotActivated") != std::string::npos;
    if (is_about_rules) {
      error.message += is_compared ? " (on the fork; the real node accepts it)" : " (on the fork)";
      error.hint =
          "if the chain has other rules than anvil, set them in eth.chain: fork = { hardfork = …, "
          "code_size_limit = … }";
    }
    throw;
  }
}

}  // namespace

Task<ForkTurn> take_fork_turn(Call& call) {
  if (!uses_fork(call)) {
    co_return ForkTurn();
  }
  std::unique_ptr<Latch>& is_free = call.host().of_session<PlannedTransactions>().fork_is_free;
  if (is_free == nullptr) {
    is_free = std::make_unique<Latch>(call.host().loop);
    is_free->open();
  }
  while (!is_free->is_open()) {
    co_await is_free->wait(call.cancel());
  }
  is_free->close();
  co_return ForkTurn(is_free.get());
}

Task<Bigint> planned_balance(Call& call, KnownChain chain, std::string address) {
  const Bigint balance = co_await latest_balance(call, chain.client, address);
  co_return balance + planned_account(call, chain.identity, address).received;
}

Task<Preview> preview_transaction(Call& call, KnownChain chain, TransactionRequest request) {
  const Account account = co_await account_of(call);  // checks the key, which is not used
  TransactionIntent intent = intent_of_request(request, chain, account.address);
  Preview preview;
  if (uses_fork(call)) {
    preview = co_await rehearse(call, chain.client, intent, request);
  } else {
    preview = co_await estimate_on_node(call, chain.client, intent, request);
  }
  if (const std::string decoded = decoded_data(call, request); !decoded.empty()) {
    preview.note = decoded + "\n" + preview.note;
  }
  co_return preview;
}

Task<Preview> preview_in_turn(Call& call, TransactionRequest request) {
  const ForkTurn turn = co_await take_fork_turn(call);
  const KnownChain chain = co_await chain_of(call);
  if (call.has("signature")) {
    try {
      co_await expect_contract(call, chain, request);
    } catch (const Error&) {
      if (call.host().of_session<PlannedTransactions>().skipped > 0) {
        // A skipped transaction may create the contract, and then this one uses a nonce.
        ++planned_account(call, chain.identity, sender_of(call)).transactions;
      }
      throw;
    }
  }
  co_return co_await preview_transaction(call, chain, std::move(request));
}

}  // namespace runbook::eth
