#pragma once
// What an ABI consists of: functions, events, errors and a constructor.

#include "engine/base/numbers/hash.h"
#include "modules/eth/abi/type.h"

namespace runbook::eth {

/// An entry of an ABI.
struct AbiEntry {
  enum class Kind { function, event, error, constructor };

  Kind kind = Kind::function;
  std::string name;        ///< "constructor" for a constructor
  AbiType inputs;          ///< a tuple
  AbiType outputs;         ///< a tuple; empty for all but functions
  bool anonymous = false;  ///< an event whose logs do not have signature_hash()
};
/// The ABI of a contract.
using Abi = std::vector<AbiEntry>;

/// Returns "function", "event", "error" or "constructor".
std::string_view kind_text(AbiEntry::Kind kind);
/// Returns "transfer(address,uint256)".
std::string signature_text(const AbiEntry& entry);
/// Returns the keccak256 of signature_text(): the first topic of an event.
Digest signature_hash(const AbiEntry& entry);
/// Returns the first four bytes of signature_hash(), or an empty string for a constructor.
std::string selector(const AbiEntry& entry);

/// Returns the entry of this kind that `wanted` names, by its name or its signature. It lives as
/// long as `abi`. A constructor's name is "constructor"; an ABI without one has one that takes
/// nothing. Throws Error(Code::abi_entry_unclear) if there is no such entry, or if several have the
/// name, and Error(Code::abi_invalid) if `wanted` has a ( and is no signature.
const AbiEntry& find_entry(const Abi& abi, AbiEntry::Kind kind, std::string_view wanted);

}  // namespace runbook::eth
