#pragma once
// The input of Ethereum's hash and signatures, for which the encoders return hex.

#include <algorithm>
#include <string>
#include <string_view>

#include "engine/base/error.h"
#include "engine/base/numbers/hash.h"
#include "engine/module/module.h"

namespace runbook {

/// Returns the option `hex` of a primitive that calls hashed_bytes().
inline Option hex_choice_option() {
  return {"hex", Type::boolean, Required::no,
          "true: decode the input from hex first; false: use its characters. Required if the input "
          "is 0x followed by pairs of hex digits"};
}

/// Returns the bytes of the option `name`. Throws Error(Code::option_invalid) if it has the form of
/// encoded data and `hex` is not set, and Error(Code::encoding_invalid) for invalid hex.
inline std::string hashed_bytes(const Call& call, std::string_view name) {
  const std::string text = call.text(name);
  const bool is_encoded = text.starts_with("0x") && text.size() % 2 == 0 &&
                          std::all_of(text.begin() + 2, text.end(), is_hex_digit);
  if (is_encoded && !call.has("hex")) {
    refuse(
        Code::option_invalid,
        std::string(name) + " starts with 0x and may be either hex-encoded bytes or text",
        "set hex = true to use the bytes, as Solidity does, or hex = false to use the characters");
  }
  return call.flag("hex") ? from_hex(text) : text;
}

}  // namespace runbook
