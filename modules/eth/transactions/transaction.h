#pragma once
// Transactions and their bytes: legacy ones with a chain id (EIP-155), those with an access list
// (EIP-2930), and those with a base fee (EIP-1559).

#include <vector>

#include "engine/base/numbers/bigint.h"
#include "modules/eth/keys/key.h"

namespace runbook::eth {

/// An entry of an access list.
struct AccessedAccount {
  std::string address;            ///< 20 bytes
  std::vector<std::string> keys;  ///< 32 bytes each
};

/// A transaction without its signature.
struct Transaction {
  enum class Kind : std::uint8_t { legacy = 0, access_list = 1, base_fee = 2 };

  Kind kind = Kind::legacy;
  Bigint chain_id;
  Bigint nonce;
  Bigint gas;
  Bigint gas_price;         ///< not for Kind::base_fee
  Bigint max_fee;           ///< only for Kind::base_fee
  Bigint max_priority_fee;  ///< only for Kind::base_fee
  std::string to;           ///< 20 bytes; empty if it creates a contract
  Bigint value;
  std::string data;                          ///< bytes
  std::vector<AccessedAccount> access_list;  ///< not for Kind::legacy
};

/// Returns the bytes whose hash the sender signs.
std::string unsigned_bytes(const Transaction& transaction);
/// Returns the bytes that nodes take. Their hash is that of the transaction.
std::string signed_bytes(const Transaction& transaction, const Signature& signature);

/// The content of signed bytes.
struct DecodedTransaction {
  Transaction transaction{};
  Signature signature{};
};
/// The inverse of signed_bytes(). Throws Error(Code::encoding_invalid) for all other bytes. Does
/// not verify the signature.
DecodedTransaction decode_transaction(std::string_view raw);
/// Returns the first field that differs, as "value is 1 instead of 1000"; empty if none does.
std::string first_difference(const Transaction& found, const Transaction& expected);

}  // namespace runbook::eth
