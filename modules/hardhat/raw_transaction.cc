#include "modules/hardhat/raw_transaction.h"

#include "engine/base/error.h"
#include "engine/base/numbers/keccak.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/rlp.h"

namespace runbook::hardhat {

namespace {

/// The fields of `decoded`, encoded. Numbers are JSON numbers, decimal or hex texts.
class Fields {
 public:
  explicit Fields(const Json& decoded) : decoded_(decoded) {}

  bool has(const char* name) const { return !decoded_.value(name, Json()).is_null(); }
  std::string number(const char* name) const {
    const Json value = decoded_.value(name, Json(0));
    return eth::rlp_integer(value.is_string() ? Bigint::parse(value.get<std::string>())
                                              : Bigint(value.get<std::int64_t>()));
  }
  std::string bytes(const char* name) const {
    const Json value = decoded_.value(name, Json());
    return eth::rlp_string(value.is_null() ? std::string() : from_hex(value.get<std::string>()));
  }
  /// r and s: numbers that are written as 32 bytes.
  std::string signature() const { return number("r") + number("s"); }
  std::string payload() const {
    return number("gasLimit") + bytes("to") + number("value") + bytes("data");
  }

 private:
  const Json& decoded_;
};

// Nodes report v of typed transactions as parity, some as 27 + parity.
std::string parity(const Json& decoded, bool plain) {
  const auto v = decoded.value("v", std::int64_t{0});
  return eth::rlp_integer(Bigint(plain || v < 27 ? v : v - 27));
}

/// EIP-1559, EIP-2930 and legacy, each with an empty access list: hardhat-deploy notes none.
std::array<std::string, 3> candidates(const Json& decoded) {
  const Fields fields(decoded);
  const std::string no_access = eth::rlp_list({});
  const std::string chain = fields.number("chainId") + fields.number("nonce");
  const std::string end = fields.payload() + no_access + parity(decoded, false);
  std::array<std::string, 3> all;
  if (fields.has("maxFeePerGas")) {
    all[0] = "\x02" + eth::rlp_list(chain + fields.number("maxPriorityFeePerGas") +
                                    fields.number("maxFeePerGas") + end + fields.signature());
  }
  if (fields.has("gasPrice")) {
    all[1] = "\x01" + eth::rlp_list(chain + fields.number("gasPrice") + end + fields.signature());
    all[2] = eth::rlp_list(fields.number("nonce") + fields.number("gasPrice") + fields.payload() +
                           parity(decoded, true) + fields.signature());
  }
  return all;
}

bool has_hash(const std::string& bytes, const std::string& hash) {
  return !bytes.empty() && "0x" + to_hex(keccak256(bytes)) == hash;
}

}  // namespace

std::string raw_transaction(const Json& entry, const std::string& hash) {
  try {
    const Json raw = entry.value("rawTx", Json());
    if (raw.is_string() && has_hash(from_hex(raw.get<std::string>()), hash)) {
      return raw.get<std::string>();
    }
    for (const std::string& bytes : candidates(entry.value("decoded", Json::object()))) {
      if (has_hash(bytes, hash)) {
        return "0x" + to_hex(bytes);
      }
    }
  } catch (const Error&) {  // a field that is no number or no hex: no bytes of this hash
    return {};
  } catch (const Json::exception&) {  // or of another type
    return {};
  }
  return {};
}

std::string created_address(const std::string& sender, std::uint64_t nonce) {
  return "0x" + to_hex(eth::create_address(from_hex(sender), nonce));
}

std::string checksummed(const std::string& address) {
  return eth::checksum_address(from_hex(address));
}

}  // namespace runbook::hardhat
