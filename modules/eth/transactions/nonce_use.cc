#include "modules/eth/transactions/nonce_use.h"

#include <algorithm>

#include <boost/algorithm/string/predicate.hpp>

namespace runbook::eth {

namespace {

std::string bytes_of(const Json& transaction, const char* name) {
  const Json value = transaction.value(name, Json());
  return value.is_null() ? std::string() : node_bytes(value);
}

std::string data_of(const Json& transaction) {
  return bytes_of(transaction, transaction.value("input", Json()).is_string() ? "input" : "data");
}

/// Zero where it has none, as transactions of other kinds.
Bigint number_of(const Json& transaction, const char* name) {
  const Json value = transaction.value(name, Json());
  return value.is_null() ? Bigint() : node_quantity(value);
}

std::vector<AccessedAccount> access_list_of(const Json& transaction) {
  std::vector<AccessedAccount> accounts;
  for (const Json& entry : transaction.value("accessList", Json::array())) {
    AccessedAccount account{.address = node_bytes(node_text(entry, "address")), .keys = {}};
    for (const Json& key : entry.value("storageKeys", Json::array())) {
      account.keys.push_back(node_bytes(key));
    }
    accounts.push_back(std::move(account));
  }
  return accounts;
}

/// All that was signed; nothing where it is of a kind that runbook does not sign.
std::optional<Transaction> signed_fields(const TransactionIntent& intent, const Json& transaction) {
  const Bigint kind = number_of(transaction, "type");
  if (kind > Bigint(2)) {
    return std::nullopt;
  }
  Transaction fields;
  fields.kind = static_cast<Transaction::Kind>(std::stoi(kind.text()));
  fields.chain_id = Bigint(static_cast<std::int64_t>(intent.chain.chain_id));
  fields.nonce = number_of(transaction, "nonce");
  fields.gas = node_quantity(node_text(transaction, "gas"));
  fields.gas_price = number_of(transaction, "gasPrice");
  fields.max_fee = number_of(transaction, "maxFeePerGas");
  fields.max_priority_fee = number_of(transaction, "maxPriorityFeePerGas");
  fields.to = bytes_of(transaction, "to");
  fields.value = number_of(transaction, "value");
  fields.data = data_of(transaction);
  fields.access_list = access_list_of(transaction);
  return fields;
}

/// A tenth more than ours, which is what nodes want of a replacement.
bool offers_more(const Transaction& transaction, const Fees& ours) {
  const auto is_more = [](const Bigint& fee, const Bigint& before) {
    return fee * Bigint(10) >= before * Bigint(11);
  };
  const bool has_price = transaction.kind != Transaction::Kind::base_fee;
  const Bigint& most = has_price ? transaction.gas_price : transaction.max_fee;
  const Bigint& tip = has_price ? transaction.gas_price : transaction.max_priority_fee;
  return is_more(most, ours.most()) &&
         is_more(tip, ours.gas_price ? *ours.gas_price : ours.max_priority_fee);
}

bool has_gas_limit(const Json& transaction, std::uint64_t gas) {
  return node_quantity(node_text(transaction, "gas")) == Bigint(static_cast<std::int64_t>(gas));
}

/// Of one that does the same as ours.
NonceUse judge_equal(const TransactionIntent& intent, const Json& transaction,
                     const Account& account) {
  if (account.key == nullptr) {
    // No other call has this gas limit. A manual replacement may have any limit, and even a lower
    // fee if the node had dropped ours.
    return has_gas_limit(transaction, intent.gas) ? NonceUse::ours : NonceUse::unclear;
  }
  const std::optional<Transaction> fields = signed_fields(intent, transaction);
  if (!fields) {
    return NonceUse::unclear;
  }
  const std::string hash = transaction.value("hash", "");
  if (signed_transaction(*account.key, *fields, intent.own).hash == hash) {
    return NonceUse::ours;
  }
  if (signed_transaction(*account.key, *fields, {}).hash != hash) {
    return NonceUse::other;
  }
  return offers_more(*fields, intent.newest().fees) ? NonceUse::replaced : NonceUse::unclear;
}

/// Of one that sends nothing to itself. Wallets sign that without bytes of their own; another store
/// that takes a nonce has some, and wants nothing of this payment.
NonceUse judge_nothing(const TransactionIntent& intent, const Json& transaction,
                       const Account* account) {
  if (account == nullptr || account->key == nullptr) {
    const bool is_marked =
        intent.gas != kEmptyTransferGas && has_gas_limit(transaction, kEmptyTransferGas);
    return is_marked ? NonceUse::other : NonceUse::cancelled;
  }
  const std::optional<Transaction> fields = signed_fields(intent, transaction);
  const bool is_of_others = fields && signed_transaction(*account->key, *fields, {}).hash !=
                                          transaction.value("hash", "");
  return is_of_others ? NonceUse::other : NonceUse::cancelled;
}

/// Some chains list what has no nonce or no sender.
bool has_nonce_of(const Json& transaction, const TransactionIntent& intent) {
  const Json from = transaction.value("from", Json());
  const Json nonce = transaction.value("nonce", Json());
  return from.is_string() && nonce.is_string() &&
         boost::iequals(from.get_ref<const std::string&>(), "0x" + to_hex(intent.sender)) &&
         node_number(nonce) == intent.nonce;
}

/// False too where the node does not have the block's state any more.
Task<bool> is_used_up(ChainClient& client, const TransactionIntent& intent, std::uint64_t block,
                      CancelPtr cancel) {
  Json params = Json::array({"0x" + to_hex(intent.sender), hex_number(block)});
  const JsonRpcAnswer count =
      co_await client.ask("eth_getTransactionCount", std::move(params), std::move(cancel));
  co_return count.error.is_null() && node_number(count.result) > intent.nonce;
}

}  // namespace

// Between the block at which the intent was made and one at which the nonce is used up: nodes keep
// the state of the last 128 at least; what they no longer have lies before. A reorganisation may
// have put the transaction into an earlier block than that of the intent.
Task<Json> find_nonce_use(ChainClient& client, TransactionIntent intent, std::uint64_t block,
                          CancelPtr cancel) {
  std::uint64_t before = std::min(intent.head, block);
  for (std::uint64_t back = 1; before > 0; back *= 2) {
    if (!co_await is_used_up(client, intent, before, cancel)) {
      break;
    }
    block = before;
    before -= std::min(before, back);
  }
  while (block - before > 1) {
    const std::uint64_t middle = before + (block - before) / 2;
    const bool used_up = co_await is_used_up(client, intent, middle, cancel);
    (used_up ? block : before) = middle;
  }
  for (const std::uint64_t candidate : {block, before}) {
    Json transaction = co_await nonce_use_in_block(client, intent, candidate, cancel);
    if (transaction.is_object()) {
      co_return transaction;
    }
  }
  co_return nullptr;
}

Task<Json> nonce_use_in_block(ChainClient& client, TransactionIntent intent, std::uint64_t block,
                              CancelPtr cancel) {
  Json params = Json::array({hex_number(block), true});
  const JsonRpcAnswer answer =
      co_await client.ask("eth_getBlockByNumber", std::move(params), std::move(cancel));
  if (!answer.error.is_null() || !answer.result.is_object()) {
    co_return nullptr;
  }
  for (const Json& transaction : answer.result.value("transactions", Json::array())) {
    if (transaction.is_object() && has_nonce_of(transaction, intent)) {
      node_text(transaction, "hash");  // or it throws: nobody can judge one without
      co_return transaction;
    }
  }
  co_return nullptr;
}

NonceUse judge_nonce_use(const TransactionIntent& intent, const Json& transaction,
                         const Account* account) {
  const std::string hash = transaction.value("hash", "");
  if (std::ranges::find(intent.alternatives, hash, &Alternative::hash) !=
      intent.alternatives.end()) {
    return NonceUse::ours;
  }
  const std::string to = bytes_of(transaction, "to");
  const std::string data = data_of(transaction);
  const Bigint value = node_quantity(node_text(transaction, "value"));
  if (to == intent.to && value == intent.value && data == intent.data) {
    return account == nullptr ? NonceUse::unclear : judge_equal(intent, transaction, *account);
  }
  const bool is_nothing = to == intent.sender && value == Bigint() && data.empty();
  return is_nothing ? judge_nothing(intent, transaction, account) : NonceUse::other;
}

}  // namespace runbook::eth
