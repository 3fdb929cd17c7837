#pragma once
// The values that take one word: whole numbers, addresses, booleans, bytes1 to bytes32, functions.
//
// Taken are: a number, digits, hex or "1 ether" for an integer; 0x… in one case or with a checksum
// for an address; true or false; hex with 0x, of the right length, for the others. Given back are:
// a number for an integer of up to 48 bits, a bigint for a wider one; an address with its checksum;
// true or false; hex with 0x.

#include "engine/base/json.h"
#include "engine/base/numbers/bigint.h"
#include "modules/eth/abi/type.h"

namespace runbook::eth {

/// A word of 32 bytes.
using AbiWord = Bigint::Word;

/// Returns the word that stands for the value. Throws an Error that says why it does not fit, and
/// leaves it to the caller to say where it stands: abi_value_invalid, address_invalid,
/// bigint_invalid, bigint_arithmetic or encoding_invalid. REQUIRES: a type of those above.
AbiWord word_of(const AbiType& type, const Json& value);
/// Returns the value in stored form. Throws Error(Code::abi_value_invalid) if the word is none of
/// this type. REQUIRES: likewise.
Json value_of(const AbiType& type, const AbiWord& word);

/// Returns the bytes of hex text. Throws Error(Code::abi_value_invalid) if it is no text or does
/// not begin with 0x, and Error(Code::encoding_invalid) if it is no hex.
std::string hex_value(const Json& value);
/// Returns the value as JSON on one short line, for messages.
std::string shown_value(const Json& value);

}  // namespace runbook::eth
