#include "tests/modules/eth/campaign/signed_bytes.h"

#include "engine/base/numbers/hash.h"
#include "engine/base/numbers/keccak.h"
#include "tests/modules/eth/rlp_item.h"

namespace runbook::campaign {

namespace {

/// Where the fields that all kinds share stand in their list.
struct Fields {
  std::size_t nonce, to, value;
};
constexpr Fields kLegacy{0, 3, 4};
constexpr Fields kAccessList{1, 4, 5};
constexpr Fields kDynamicFee{1, 5, 6};
constexpr char kFirstList = '\xc0';  ///< RLP; smaller first bytes are the kind

Bigint number(const std::string& bytes) {
  return bytes.empty() ? Bigint(0) : Bigint::parse("0x" + to_hex(bytes));
}

}  // namespace

SignedBytes read_signed_bytes(const std::string& raw) {
  const std::string bytes = from_hex(raw);
  const auto kind = static_cast<unsigned char>(bytes.at(0));
  const bool is_legacy = kind >= static_cast<unsigned char>(kFirstList);
  const Fields at = is_legacy ? kLegacy : kind == 1 ? kAccessList : kDynamicFee;
  const auto fields = eth::rlp_decode(is_legacy ? bytes : bytes.substr(1)).items;
  return {raw, "0x" + to_hex(keccak256(bytes)), "0x" + to_hex(fields.at(at.to).bytes),
          static_cast<std::uint64_t>(number(fields.at(at.nonce).bytes).number()),
          number(fields.at(at.value).bytes)};
}

}  // namespace runbook::campaign
