#pragma once
// What a call wants on the chain.

#include "engine/base/numbers/bigint.h"
#include "modules/eth/abi/entry.h"

namespace runbook::eth {

/// A transaction that a call wants, before it has a nonce, fees and a signature.
struct TransactionRequest {
  std::string to;  ///< 20 bytes; empty if it creates a contract
  Bigint value;
  std::string data;     ///< bytes
  std::string subject;  ///< "transfer(…) of 0x…", with which messages begin
  Abi abi;              ///< has the errors of the contract
  std::string name{};   ///< of a named deployment
  /// The value allows for what the recipient has already received, as that of a top-up does.
  bool is_remainder = false;
};

}  // namespace runbook::eth
