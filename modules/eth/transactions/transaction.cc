#include "modules/eth/transactions/transaction.h"

#include <fmt/format.h>

#include <utility>

#include "engine/base/error.h"
#include "engine/base/numbers/keccak.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/rlp.h"

namespace runbook::eth {

namespace {

std::string access_list(const std::vector<AccessedAccount>& accounts) {
  std::string encoded;
  for (const AccessedAccount& account : accounts) {
    std::string keys;
    for (const std::string& key : account.keys) {
      keys += rlp_string(key);
    }
    encoded += rlp_list(rlp_string(account.address) + rlp_list(keys));
  }
  return rlp_list(encoded);
}

/// The fields in front of the signature.
std::string fields(const Transaction& transaction) {
  using Kind = Transaction::Kind;
  std::string encoded =
      transaction.kind == Kind::legacy ? std::string() : rlp_integer(transaction.chain_id);
  encoded += rlp_integer(transaction.nonce);
  encoded += transaction.kind == Kind::base_fee
                 ? rlp_integer(transaction.max_priority_fee) + rlp_integer(transaction.max_fee)
                 : rlp_integer(transaction.gas_price);
  encoded += rlp_integer(transaction.gas) + rlp_string(transaction.to) +
             rlp_integer(transaction.value) + rlp_string(transaction.data);
  return transaction.kind == Kind::legacy ? encoded
                                          : encoded + access_list(transaction.access_list);
}

/// EIP-2718: the number of its type before all but the first kind.
std::string enveloped(const Transaction& transaction, const std::string& encoded) {
  const std::string list = rlp_list(encoded);
  return transaction.kind == Transaction::Kind::legacy ? list
                                                       : static_cast<char>(transaction.kind) + list;
}

void require_encoding(bool holds, std::string_view problem) {
  if (!holds) {
    refuse(Code::encoding_invalid, fmt::format("invalid transaction: {}", problem));
  }
}

/// Reads the items of an RLP list in order.
class RlpFields {
 public:
  explicit RlpFields(const RlpItem& list) : items_(list.items) {}

  const RlpItem& next() {
    require_encoding(position_ < items_.size(), "a field is missing");
    return items_[position_++];
  }

  /// Returns a number as 32 bytes.
  std::string word() {
    constexpr std::size_t kSize = std::tuple_size_v<Bigint::Word>;
    const std::string& bytes = next().bytes;
    require_encoding(bytes.size() <= kSize, "a number exceeds 256 bits");
    return std::string(kSize - bytes.size(), '\0') + bytes;
  }

  Bigint number() { return Bigint::parse("0x" + to_hex(word())); }

 private:
  const std::vector<RlpItem>& items_;
  std::size_t position_ = 0;
};

std::vector<AccessedAccount> decode_access_list(const RlpItem& list) {
  std::vector<AccessedAccount> accounts;
  for (const RlpItem& entry : list.items) {
    RlpFields parts(entry);
    AccessedAccount account{.address = parts.next().bytes, .keys = {}};
    require_encoding(account.address.size() == kAddressBytes, "an address is not 20 bytes long");
    for (const RlpItem& key : parts.next().items) {
      require_encoding(key.bytes.size() == std::tuple_size_v<Digest>,
                       "a storage key is not 32 bytes long");
      account.keys.push_back(key.bytes);
    }
    accounts.push_back(std::move(account));
  }
  return accounts;
}

/// The inverse of fields().
Transaction decode_fields(Transaction::Kind kind, RlpFields& items) {
  Transaction transaction;
  transaction.kind = kind;
  if (kind != Transaction::Kind::legacy) {
    transaction.chain_id = items.number();
  }
  transaction.nonce = items.number();
  if (kind == Transaction::Kind::base_fee) {
    transaction.max_priority_fee = items.number();
    transaction.max_fee = items.number();
  } else {
    transaction.gas_price = items.number();
  }
  transaction.gas = items.number();
  transaction.to = items.next().bytes;
  require_encoding(transaction.to.empty() || transaction.to.size() == kAddressBytes,
                   "the recipient is not 20 bytes long");
  transaction.value = items.number();
  transaction.data = items.next().bytes;
  if (kind != Transaction::Kind::legacy) {
    transaction.access_list = decode_access_list(items.next());
  }
  return transaction;
}

std::vector<std::pair<std::string, std::string>> labeled_fields(const Transaction& transaction) {
  return {{"type", std::to_string(static_cast<int>(transaction.kind))},
          {"chain ID", transaction.chain_id.text()},
          {"nonce", transaction.nonce.text()},
          {"recipient", transaction.to.empty() ? "none" : checksum_address(transaction.to)},
          {"value", transaction.value.text()},
          {"data hash", "0x" + to_hex(keccak256(transaction.data))},
          {"gas limit", transaction.gas.text()},
          {"gas price", transaction.gas_price.text()},
          {"maximum fee", transaction.max_fee.text()},
          {"priority fee", transaction.max_priority_fee.text()},
          {"access list hash", "0x" + to_hex(keccak256(access_list(transaction.access_list)))}};
}

}  // namespace

std::string unsigned_bytes(const Transaction& transaction) {
  std::string encoded = fields(transaction);
  if (transaction.kind == Transaction::Kind::legacy) {
    encoded += rlp_integer(transaction.chain_id) + rlp_string("") + rlp_string("");
  }
  return enveloped(transaction, encoded);
}

std::string signed_bytes(const Transaction& transaction, const Signature& signature) {
  const Bigint recovery(signature.recovery);
  const Bigint v = transaction.kind == Transaction::Kind::legacy
                       ? transaction.chain_id * Bigint(2) + Bigint(35) + recovery
                       : recovery;
  return enveloped(transaction, fields(transaction) + rlp_integer(v) + rlp_integer(signature.r) +
                                    rlp_integer(signature.s));
}

DecodedTransaction decode_transaction(std::string_view raw) {
  const bool is_typed = raw.starts_with('\x01') || raw.starts_with('\x02');
  const auto kind = is_typed ? static_cast<Transaction::Kind>(raw[0]) : Transaction::Kind::legacy;
  const RlpItem list = rlp_decode(raw.substr(is_typed ? 1 : 0));
  RlpFields items(list);
  DecodedTransaction decoded;
  decoded.transaction = decode_fields(kind, items);
  Bigint v = items.number();
  if (!is_typed) {
    require_encoding(v >= Bigint(35), "it has no chain ID (EIP-155)");
    decoded.transaction.chain_id = (v - Bigint(35)) / Bigint(2);
    v = (v - Bigint(35)) % Bigint(2);
  }
  decoded.signature.recovery = v == Bigint() ? 0 : 1;
  decoded.signature.r = items.word();
  decoded.signature.s = items.word();
  // This rejects leading zeros, extra fields, a list in place of a string, and any other v.
  require_encoding(signed_bytes(decoded.transaction, decoded.signature) == raw,
                   "its encoding is not canonical");
  return decoded;
}

std::string first_difference(const Transaction& found, const Transaction& expected) {
  const auto actual = labeled_fields(found);
  const auto wanted = labeled_fields(expected);
  for (std::size_t i = 0; i < actual.size(); ++i) {
    if (actual[i] != wanted[i]) {
      return fmt::format("{} is {} instead of {}", actual[i].first, actual[i].second,
                         wanted[i].second);
    }
  }
  return {};
}

}  // namespace runbook::eth
