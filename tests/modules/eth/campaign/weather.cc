#include "tests/modules/eth/campaign/weather.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/error.h"

namespace runbook::campaign {

namespace {

/// So many blocks at the beginning are never lost: a store of which not one payment is left cannot
/// tell this chain from one that was made anew, and sends nothing again.
constexpr std::uint64_t kKept = 80;
constexpr std::uint64_t kChange = 25;  ///< a change comes after so many blocks on average

}  // namespace

Weather::Weather(test::Node& node, Gateway& gateway, Witness& witness, Story& story,
                 std::uint64_t seed, std::uint64_t deepest)
    : node_(node),
      gateway_(gateway),
      witness_(witness),
      story_(story),
      random_(seed),
      deepest_(deepest),
      thread_([this] { live(); }) {}

Weather::~Weather() {
  stop();
}

void Weather::calm() {
  is_calm_ = true;
}

void Weather::lose_newest_transaction() {
  loses_newest_ = true;
  while (loses_newest_) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

void Weather::stop() {
  stops_ = true;
  if (thread_.joinable()) {
    thread_.join();
  }
}

void Weather::live() {
  while (!stops_) {
    std::this_thread::sleep_for(std::chrono::milliseconds(30 + random(120)));
    try {
      if (!is_calm_ && random(kChange) == 0) {
        change();
      }
      if (const std::uint64_t block = witness_.newest_transaction();
          loses_newest_ && block > kKept) {
        lose_blocks(seen_ - block + 1, false);
      }
      loses_newest_ = false;
      mine();
    } catch (const Error& error) {
      story_.tell(fmt::format("the node answers the weather: {}", error.what()));
    }
  }
}

void Weather::change() {
  switch (random(6)) {
    case 0:
    case 1:
    case 2:
      lose_some_blocks();
      break;
    case 3:
      restart();
      break;
    case 4:
      story_.tell("the node forgets all transactions that wait");
      node_.call("anvil_dropAllTransactions");
      break;
    default: {
      const int blocks = static_cast<int>(random(4));
      story_.tell(fmt::format("answers come from a node that is {} blocks behind", blocks));
      gateway_.fall_behind(blocks);
    }
  }
}

std::uint64_t Weather::head() {
  return std::stoull(node_.call("eth_blockNumber").get<std::string>(), nullptr, 16);
}

void Weather::mine() {
  node_.call("evm_mine");
  look();
}

void Weather::look() {
  for (const std::uint64_t newest = head(); seen_ < newest;) {
    ++seen_;
    witness_.saw_block(seen_,
                       node_.call("eth_getBlockByNumber", {fmt::format("0x{:x}", seen_), true}));
  }
}

void Weather::lose_some_blocks() {
  look();
  const bool is_longest = seen_ >= longest_;  // the last one ended with a longer chain
  longest_ = std::max(longest_, seen_);
  const std::uint64_t depth = deepest_ == 0 ? 0 : 1 + random(deepest_);
  if (seen_ < kKept + depth || depth == 0 || !is_longest) {
    return;
  }
  const std::vector<SignedBytes> lost = lose_blocks(depth, random(2) == 0);
  // A node takes back into its pool what it can.
  if (random(2) == 0) {
    for (const SignedBytes& bytes : lost) {
      try {
        node_.call("eth_sendRawTransaction", {bytes.raw});
      } catch (const Error& error) {
        story_.tell(fmt::format("{} does not come back: {}", bytes.hash, error.what()));
      }
    }
  }
  look();
}

std::vector<SignedBytes> Weather::lose_blocks(std::uint64_t depth, bool has_others) {
  if (has_others) {
    node_.call("anvil_reorg", {depth, Json::array()});
  } else {
    node_.call("anvil_rollback", {depth});
  }
  seen_ -= depth;
  std::vector<SignedBytes> lost = witness_.lost_blocks_above(seen_);
  story_.tell(fmt::format("a reorganisation: the newest {} blocks are {}, with {} transactions",
                          depth, has_others ? "others" : "gone", lost.size()));
  return lost;
}

void Weather::restart() {
  story_.tell("the node starts again, without the transactions that waited");
  node_.stop();
  node_.start();
}

}  // namespace runbook::campaign
