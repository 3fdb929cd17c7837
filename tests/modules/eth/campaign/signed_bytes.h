#pragma once
// What a signed transaction says, read from its bytes.

#include <cstdint>
#include <string>

#include "engine/base/numbers/bigint.h"

namespace runbook::campaign {

struct SignedBytes {
  std::string raw;  ///< 0x and hex
  std::string hash;
  std::string to;  ///< in lower case
  std::uint64_t nonce = 0;
  Bigint value;
};

/// `raw` is 0x and hex. Throws Error if it is no transaction.
SignedBytes read_signed_bytes(const std::string& raw);

}  // namespace runbook::campaign
