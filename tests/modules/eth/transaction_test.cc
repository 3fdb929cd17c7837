// Properties of the transaction decoder, on random transactions from RUNBOOK_SEED.

#include "modules/eth/transactions/transaction.h"

#include <random>

#include "engine/base/error.h"
#include "tests/support/catch.h"
#include "tests/support/share.h"

using namespace runbook;
using namespace runbook::eth;

namespace {

class RandomTransactions {
 public:
  std::size_t below(std::size_t limit) { return random_() % limit; }

  DecodedTransaction next() {
    eth::Transaction made;
    made.kind = static_cast<eth::Transaction::Kind>(below(3));
    made.chain_id = number(8);
    made.nonce = number(8);
    made.gas = number(8);
    if (made.kind == eth::Transaction::Kind::base_fee) {
      made.max_fee = number(32);
      made.max_priority_fee = number(32);
    } else {
      made.gas_price = number(32);
    }
    made.to = bytes(20 * below(2));
    made.value = number(32);
    made.data = bytes(below(2) == 0 ? below(3) : below(300));
    while (made.kind != eth::Transaction::Kind::legacy && below(2) == 0) {
      made.access_list.push_back({bytes(20), std::vector<std::string>(below(3), bytes(32))});
    }
    return {made, {word(), word(), static_cast<int>(below(2))}};
  }

 private:
  std::string bytes(std::size_t count) {
    std::string made(count, '\0');
    for (char& byte : made) {
      byte = static_cast<char>(below(256));
    }
    return made;
  }
  Bigint number(std::size_t width) {
    const std::string digits = to_hex(bytes(below(width + 1)));
    return digits.empty() ? Bigint() : Bigint::parse("0x" + digits);
  }
  std::string word() {
    const std::size_t zeros = below(3);
    return std::string(zeros, '\0') + bytes(32 - zeros);
  }

  std::mt19937_64 random_{runbook::test::seed()};
};

bool decodes_to(const std::string& raw, const DecodedTransaction& expected) {
  try {
    const DecodedTransaction found = decode_transaction(raw);
    return first_difference(found.transaction, expected.transaction).empty() &&
           found.signature.bytes() == expected.signature.bytes();
  } catch (const Error& error) {
    CHECK(error.code == Code::encoding_invalid);
    return false;
  }
}

}  // namespace

TEST_CASE("A signed transaction decodes to its fields, and no changed copy does", "[eth]") {
  RandomTransactions source;
  for (int trial = 0; trial < 100; ++trial) {
    const DecodedTransaction made = source.next();
    const std::string raw = signed_bytes(made.transaction, made.signature);
    INFO(to_hex(raw));
    REQUIRE(decodes_to(raw, made));
    CHECK_THROWS_AS(decode_transaction(raw + '\0'), Error);
    CHECK_THROWS_AS(decode_transaction(raw.substr(0, source.below(raw.size()))), Error);
    for (int change = 0; change < 50; ++change) {
      std::string changed = raw;
      char& byte = changed[source.below(raw.size())];
      byte = static_cast<char>(static_cast<unsigned char>(byte) ^ (1 + source.below(255)));
      INFO(to_hex(changed));
      CHECK_FALSE(decodes_to(changed, made));
    }
  }
}
