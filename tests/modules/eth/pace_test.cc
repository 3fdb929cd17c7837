#include "modules/eth/nonces/pace.h"

#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::eth;

namespace {

/// The node is given as many as it may be, and mines them in one block.
void next_block(Pace& pace, std::uint64_t& next) {
  const std::uint64_t first = next;
  next += pace.places();
  pace.given(next - 1);
  for (std::uint64_t nonce = first; nonce < next; ++nonce) {
    pace.mined(nonce);
  }
}

}  // namespace

TEST_CASE("A node is given 16 transactions at first, and more as it mines them") {
  Pace pace;
  CHECK(pace.places() == 16);
  std::uint64_t next = 0;
  next_block(pace, next);
  CHECK(pace.places() == 64);
  next_block(pace, next);
  CHECK(pace.places() == 256);
}

TEST_CASE("It is given half as many when it refuses one, once for all that it had been given") {
  Pace pace;
  std::uint64_t next = 0;
  next_block(pace, next);
  next_block(pace, next);
  pace.given(next + 255);
  pace.failed(next + 100, 256);
  CHECK(pace.places() == 128);
  pace.failed(next + 101, 256);
  CHECK(pace.places() == 128);
  for (std::uint64_t nonce = next; nonce < next + 256; ++nonce) {
    pace.mined(nonce);
  }
  CHECK(pace.places() == 128);
  next += 256;
  next_block(pace, next);
  CHECK(pace.places() == 512);
}

TEST_CASE("What it is given never falls below what it is given at first") {
  Pace pace;
  for (std::uint64_t nonce = 0; nonce < 4; ++nonce) {
    pace.given(nonce);
    pace.failed(nonce, 1);
  }
  CHECK(pace.places() == 16);
}
