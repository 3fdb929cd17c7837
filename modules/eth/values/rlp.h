#pragma once
// Recursive Length Prefix, the encoding of transactions. An item is a byte string or a list of
// items.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/numbers/bigint.h"

namespace runbook::eth {

/// Returns the encoded bytes.
std::string rlp_string(std::string_view bytes);
/// Returns the encoded number, which is given as big-endian bytes of any width.
std::string rlp_integer(std::string_view big_endian);
/// Returns the encoded number. REQUIRES: it is not negative.
std::string rlp_integer(const Bigint& number);
/// Returns the encoded list of items that are encoded already and follow each other.
std::string rlp_list(std::string_view encoded_items);

/// A decoded item.
struct RlpItem {
  std::string bytes;           ///< of a string
  std::vector<RlpItem> items;  ///< of a list
  bool is_list = false;

  bool operator==(const RlpItem&) const = default;
};

constexpr std::size_t kMostRlpBytes = 1U << 20U;  ///< eight times geth's limit for a transaction
constexpr int kMostRlpDepth = 32;

/// Decodes exactly one item. Throws Error(Code::encoding_invalid) with the offset if the encoding
/// is not canonical, or exceeds one of the two limits.
RlpItem rlp_decode(std::string_view bytes);

}  // namespace runbook::eth
