#pragma once
// The inverse of rlp_decode(), for round-trip tests.

#include <string>

#include "modules/eth/values/rlp.h"

namespace runbook::eth {

inline std::string rlp_encode(const RlpItem& item) {
  if (!item.is_list) {
    return rlp_string(item.bytes);
  }
  std::string payload;
  for (const RlpItem& each : item.items) {
    payload += rlp_encode(each);
  }
  return rlp_list(payload);
}

}  // namespace runbook::eth
