// The primitive sign_transaction: it makes a transaction of its options, and signs that.
#include <fmt/format.h>

#include "engine/base/numbers/keccak.h"
#include "modules/declaration.h"
#include "modules/eth/transactions/transaction.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

constexpr std::string_view kMostWord =
    "0xffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff";
constexpr std::string_view kMostNonce = "0xfffffffffffffffe";    // EIP-2681
constexpr std::string_view kMostChainId = "0x7fffffffffffffdb";  // EIP-2294
constexpr std::string_view kMostGas = "0xffffffffffffffff";

[[noreturn]] void refuse_transaction(std::string message) {
  refuse(Code::option_invalid, "eth.sign_transaction: " + std::move(message));
}

Bigint quantity(Call& call, std::string_view name, std::string_view most, std::int64_t least = 0) {
  Bigint number;
  try {
    number = parse_quantity(call.options().at(std::string(name)));
  } catch (Error& error) {
    error.message = fmt::format("eth.sign_transaction: {}: {}", name, error.message);
    throw;
  }
  if (number < Bigint(least) || number > Bigint::parse(most)) {
    refuse_transaction(fmt::format("{} = {}; must be from {} to {}", name, number.text(), least,
                                   Bigint::parse(most).text()));
  }
  return number;
}

std::string recipient(Call& call) {
  if (!call.has("to")) {
    return {};
  }
  const std::string text = call.text("to");
  return text.empty() || text == "0x" ? std::string() : parse_address(text);
}

std::string storage_key(const Json& value) {
  std::string bytes = value.is_string() ? from_hex(value.get<std::string>()) : std::string();
  if (bytes.size() != std::tuple_size_v<Digest>) {
    refuse_transaction("a storage key in access_list is not 32 bytes of hex");
  }
  return bytes;
}

/// `storage_keys`, or `storageKeys` as nodes write it.
AccessedAccount accessed_account(const Json& entry) {
  if (!entry.is_object() || !entry.contains("address") || !entry["address"].is_string()) {
    refuse_transaction("each access_list entry must be { address =, storage_keys = { … } }");
  }
  AccessedAccount account{.address = parse_address(entry["address"].get<std::string>()),
                          .keys = {}};
  for (const auto& [name, value] : entry.items()) {
    const bool keys = name == "storage_keys" || name == "storageKeys";
    const bool list = value.is_array() || (value.is_object() && value.empty());
    if (name != "address" && !(keys && list)) {
      refuse_transaction(
          fmt::format("an access_list entry has an invalid field {}; expected address and "
                      "storage_keys (a list)",
                      name));
    }
    if (keys) {
      for (const Json& key : value) {
        account.keys.push_back(storage_key(key));
      }
    }
  }
  return account;
}

Transaction::Kind kind_of(Call& call) {
  const bool base_fee = call.has("max_fee") || call.has("max_priority_fee");
  if (base_fee == call.has("gas_price")) {
    refuse_transaction("specify either gas_price, or both max_fee and max_priority_fee");
  }
  if (base_fee && !(call.has("max_fee") && call.has("max_priority_fee"))) {
    refuse_transaction("max_fee and max_priority_fee must be specified together");
  }
  if (base_fee) {
    return Transaction::Kind::base_fee;
  }
  return call.has("access_list") ? Transaction::Kind::access_list : Transaction::Kind::legacy;
}

void fill_fees(Call& call, Transaction& transaction) {
  if (transaction.kind != Transaction::Kind::base_fee) {
    transaction.gas_price = quantity(call, "gas_price", kMostWord);
    return;
  }
  transaction.max_fee = quantity(call, "max_fee", kMostWord);
  transaction.max_priority_fee = quantity(call, "max_priority_fee", kMostWord);
  if (transaction.max_priority_fee > transaction.max_fee) {
    refuse_transaction(fmt::format("max_priority_fee = {} is greater than max_fee = {}",
                                   transaction.max_priority_fee.text(),
                                   transaction.max_fee.text()));
  }
}

Option amount_option(std::string_view name, std::string_view help,
                     Required required = Required::no) {
  return {name, Type::data, required, help};
}

Transaction transaction_of(Call& call) {
  Transaction transaction{.kind = kind_of(call)};
  transaction.chain_id = quantity(call, "chain_id", kMostChainId, 1);
  transaction.nonce = quantity(call, "nonce", kMostNonce);
  transaction.gas = quantity(call, "gas", kMostGas);
  fill_fees(call, transaction);
  if (call.has("to") && !call.options().at("to").is_string()) {
    refuse_transaction("option \"to\" is not an address");
  }
  transaction.to = recipient(call);
  if (call.has("value")) {
    transaction.value = quantity(call, "value", kMostWord);
  }
  transaction.data = from_hex(call.text_or("data", ""));
  if (call.has("access_list")) {
    for (const Json& entry : call.options().at("access_list")) {
      transaction.access_list.push_back(accessed_account(entry));
    }
  }
  return transaction;
}

Json sign_transaction(Call& call) {
  const PrivateKey key = PrivateKey::parse(call.text("key"));
  const Transaction transaction = transaction_of(call);
  const Signature signature = key.sign(keccak256(unsigned_bytes(transaction)));
  const std::string raw = signed_bytes(transaction, signature);
  return {{"raw", "0x" + to_hex(raw)},
          {"hash", "0x" + to_hex(keccak256(raw))},
          {"from", checksum_address(key.address())}};
}

Function sign_transaction_declared() {
  return {
      .name = "sign_transaction",
      .summary =
          "Signs a transaction without sending it. The options select the type: legacy (EIP-155), "
          "access list (EIP-2930) or dynamic fee (EIP-1559).",
      .options =
          {{"key", Type::secret, Required::yes, "private key: 64 hex digits, with or without 0x"},
           amount_option("chain_id", "chain ID, as returned by eth_chainId", Required::yes),
           amount_option("nonce", "nonce: the number of earlier transactions from the sender",
                         Required::yes),
           {"to", Type::data, Required::no,
            "recipient address. To create a contract, omit this option or pass null or \"\""},
           amount_option(
               "value",
               "amount in wei: a number, a decimal string, \"0.5 ether\" or a bigint; default: 0"),
           amount_option("gas", "gas limit", Required::yes),
           amount_option("gas_price",
                         "gas price in wei; selects a legacy transaction (EIP-155), or an EIP-2930 "
                         "transaction if access_list is also set"),
           amount_option("max_fee",
                         "maximum fee per gas in wei, including the base fee (EIP-1559)"),
           amount_option("max_priority_fee",
                         "maximum priority fee (tip) per gas in wei; counts toward max_fee"),
           {"data", Type::string, Required::no,
            "calldata or creation bytecode, as hex; default: none"},
           {"access_list", Type::list, Required::no, "{ { address =, storage_keys = { … } }, … }"}},
      .returns =
          table_with({{"raw", "string", "the signed transaction, for eth_sendRawTransaction"},
                      {"hash", "string"},
                      {"from", "string", "address of the key"}}),
      .errors = {Code::address_invalid, Code::bigint_invalid, Code::encoding_invalid,
                 Code::option_invalid},
      .reveals = true,
      .result_public = true,
      .compute = sign_transaction};
}

}  // namespace

std::vector<Function> transaction_functions() {
  return {sign_transaction_declared()};
}

}  // namespace runbook::eth
