#include "modules/eth/transactions/intent.h"

#include <fmt/format.h>

#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

constexpr std::string_view kEncryptedRaw = "encrypted:";

std::string hex_text(std::string_view bytes) {
  return "0x" + to_hex(bytes);
}

Json alternative_json(const Alternative& alternative) {
  Json json = fees_json(alternative.fees);
  if (!alternative.raw.empty()) {
    json["raw"] = hex_text(alternative.raw);
  } else if (!alternative.encrypted.empty()) {
    json["raw"] = std::string(kEncryptedRaw) + to_base64(alternative.encrypted);
  }
  if (!alternative.hash.empty()) {
    json["hash"] = alternative.hash;
  }
  return json;
}

Alternative read_alternative(const Json& json) {
  const std::string raw = json.value("raw", "");
  const bool is_encrypted = raw.starts_with(kEncryptedRaw);
  return {.raw = is_encrypted ? "" : from_hex(raw),
          .hash = json.value("hash", ""),
          .fees = read_fees(json),
          .encrypted = is_encrypted ? from_base64(raw.substr(kEncryptedRaw.size())) : ""};
}

}  // namespace

std::string account_resource(const ChainIdentity& chain, const std::string& address) {
  return fmt::format("eth/{}/{}/{}", chain.genesis, chain.chain_id, hex_text(address));
}

bool does_the_same(const TransactionIntent& one, const TransactionIntent& other) {
  return one.to == other.to && one.value == other.value && one.data == other.data &&
         one.name == other.name;
}

std::string intent_text(const TransactionIntent& intent) {
  const std::string& hash = intent.newest().hash;
  return fmt::format("nonce {}, {}, {}", intent.nonce, hash.empty() ? "signed by the node" : hash,
                     fees_text(intent.newest().fees));
}

std::string may_happen_text(const TransactionIntent& intent) {
  constexpr unsigned kEtherDecimals = 18;
  const std::string what =
      intent.to.empty() ? "a contract may still be created"
      : intent.value == Bigint()
          ? fmt::format("{} may still be called", checksum_address(intent.to))
          : fmt::format("{} ether may still be paid to {}", intent.value.text_in(kEtherDecimals),
                        checksum_address(intent.to));
  return fmt::format("{}: {}", what, intent_text(intent));
}

Json intent_json(const TransactionIntent& intent) {
  Json json = {{"chain_id", intent.chain.chain_id},
               {"genesis", intent.chain.genesis},
               {"sender", checksum_address(intent.sender)},
               {"nonce", intent.nonce},
               {"to", intent.to.empty() ? Json() : Json(checksum_address(intent.to))},
               {"value", intent.value.text()},
               {"data", hex_text(intent.data)},
               {"gas", intent.gas},
               {"head", intent.head},
               {"alternatives", Json::array()},
               {"text", intent_text(intent)}};
  for (const Alternative& alternative : intent.alternatives) {
    json["alternatives"].push_back(alternative_json(alternative));
  }
  if (!intent.node.empty()) {
    json["node"] = intent.node;
  }
  if (!intent.path.empty()) {
    json["path"] = intent.path;
  }
  if (!intent.host.empty()) {
    json["host"] = intent.host;
  }
  if (!intent.instance.empty()) {
    json["instance"] = intent.instance;
  }
  if (!intent.handle.empty()) {
    json["handle"] = intent.handle;
  }
  if (intent.resets != 0) {
    json["resets"] = intent.resets;
  }
  if (!intent.own.empty()) {
    json["own"] = hex_text(intent.own);
  }
  if (!intent.name.empty()) {
    json["name"] = intent.name;
  }
  if (!intent.reason.empty()) {
    json["reason"] = intent.reason;
  }
  if (intent.fees_from != FeeSource::unknown) {
    json["fees_from"] = intent.fees_from == FeeSource::handle ? "handle" : "call";
  }
  if (!intent.handle_fees.is_null()) {
    json["handle_fees"] = intent.handle_fees;
  }
  for (const TransactionIntent& filler : intent.fillers) {
    json["fillers"].push_back(intent_json(filler));
  }
  return json;
}

FeeSource read_fee_source(const Json& json) {
  if (!json.contains("fees_from")) {
    return FeeSource::unknown;
  }
  return json.at("fees_from") == "handle" ? FeeSource::handle : FeeSource::call;
}

TransactionIntent read_intent(const Json& json) {
  if (!json.is_object() || !json.contains("alternatives") || json.at("alternatives").empty()) {
    throw Error(Code::jsonrpc_invalid, "the recorded intent is not a transaction")
        .with_effect(EffectDone::unknown);
  }
  TransactionIntent intent;
  intent.chain = {json.at("chain_id").get<std::uint64_t>(), json.at("genesis").get<std::string>()};
  intent.sender = parse_address(json.at("sender").get<std::string>());
  intent.nonce = json.at("nonce").get<std::uint64_t>();
  intent.to = json.at("to").is_null() ? "" : parse_address(json.at("to").get<std::string>());
  intent.value = Bigint::parse(json.at("value").get<std::string>());
  intent.data = from_hex(json.at("data").get<std::string>());
  intent.gas = json.at("gas").get<std::uint64_t>();
  intent.head = json.at("head").get<std::uint64_t>();
  intent.reason = json.value("reason", "");
  intent.name = json.value("name", "");
  intent.fees_from = read_fee_source(json);
  intent.handle_fees = json.value("handle_fees", Json());
  intent.node = json.value("node", "");
  intent.path = json.value("path", "");
  intent.host = json.value("host", "");
  intent.instance = json.value("instance", "");
  intent.handle = json.value("handle", "");
  intent.resets = json.value("resets", std::uint64_t{0});
  intent.own = from_hex(json.value("own", ""));
  for (const Json& alternative : json.at("alternatives")) {
    intent.alternatives.push_back(read_alternative(alternative));
  }
  if (json.contains("fillers")) {
    for (const Json& filler : json.at("fillers")) {
      intent.fillers.push_back(read_intent(filler));
    }
  }
  return intent;
}

Transaction transaction_with(const TransactionIntent& intent, const Fees& fees) {
  Transaction transaction;
  transaction.kind = fees.gas_price ? Transaction::Kind::legacy : Transaction::Kind::base_fee;
  transaction.chain_id = Bigint(static_cast<std::int64_t>(intent.chain.chain_id));
  transaction.nonce = Bigint(static_cast<std::int64_t>(intent.nonce));
  transaction.gas = Bigint(static_cast<std::int64_t>(intent.gas));
  transaction.gas_price = fees.gas_price.value_or(Bigint());
  transaction.max_fee = fees.max_fee;
  transaction.max_priority_fee = fees.max_priority_fee;
  transaction.to = intent.to;
  transaction.value = intent.value;
  transaction.data = intent.data;
  return transaction;
}

std::uint64_t own_gas(const TransactionIntent& intent, const Bigint& block_gas_limit) {
  if (intent.own.size() < 2) {
    return intent.gas;
  }
  const auto high = static_cast<unsigned char>(intent.own[0]);
  const auto low = static_cast<unsigned char>(intent.own[1]);
  const std::uint64_t more = intent.gas + (high % 16U) * 256U + low;
  const bool fits = (intent.gas > kMostGasAtOnce || more <= kMostGasAtOnce) &&
                    Bigint(static_cast<std::int64_t>(more)) <= block_gas_limit;
  return fits ? more : intent.gas;
}

Json node_transaction(const TransactionIntent& intent) {
  Json json = {{"from", hex_text(intent.sender)}, {"value", intent.value.hex()}};
  if (!intent.to.empty()) {
    json["to"] = hex_text(intent.to);
  }
  if (!intent.data.empty()) {
    json["data"] = hex_text(intent.data);
  }
  if (intent.gas != 0) {
    json["gas"] = hex_number(intent.gas);
  }
  return json;
}

Json node_transaction(const TransactionIntent& intent, const Fees& fees) {
  Json json = node_transaction(intent);
  json["nonce"] = hex_number(intent.nonce);
  json["chainId"] = hex_number(intent.chain.chain_id);
  if (fees.gas_price) {
    json["gasPrice"] = fees.gas_price->hex();
  } else {
    json["maxFeePerGas"] = fees.max_fee.hex();
    json["maxPriorityFeePerGas"] = fees.max_priority_fee.hex();
  }
  return json;
}

}  // namespace runbook::eth
