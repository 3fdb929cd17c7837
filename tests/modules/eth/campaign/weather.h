#pragma once
// The life of the node: it mines, loses its newest blocks, its pool or its memory, starts again,
// and falls behind. On a thread of its own, by the seed.

#include <atomic>
#include <cstdint>
#include <random>
#include <thread>
#include <vector>

#include "tests/modules/eth/campaign/gateway.h"
#include "tests/modules/eth/campaign/witness.h"
#include "tests/modules/eth/node.h"

namespace runbook::campaign {

class Weather {
 public:
  /// Nobody else may use `node` until stop(). A reorganisation takes at most `deepest` blocks.
  Weather(test::Node& node, Gateway& gateway, Witness& witness, Story& story, std::uint64_t seed,
          std::uint64_t deepest);
  ~Weather();
  Weather(const Weather&) = delete;
  Weather& operator=(const Weather&) = delete;

  void calm();  ///< from now on it only mines
  /// The newest transaction on the chain and what came behind it are lost, and come back only from
  /// whoever sends them again. Returns when that has happened.
  void lose_newest_transaction();
  void stop();

 private:
  void live();
  void change();
  void mine();
  void look();
  void lose_some_blocks();
  /// The transactions in them.
  std::vector<SignedBytes> lose_blocks(std::uint64_t depth, bool has_others);
  void restart();
  std::uint64_t head();
  std::uint64_t random(std::uint64_t below) { return random_() % below; }

  test::Node& node_;
  Gateway& gateway_;
  Witness& witness_;
  Story& story_;
  std::mt19937_64 random_;
  const std::uint64_t deepest_;
  std::uint64_t longest_ = 0;  ///< the highest block there has ever been
  std::uint64_t seen_ = 0;     ///< the newest block that was looked at
  std::atomic<bool> is_calm_{false};
  std::atomic<bool> loses_newest_{false};
  std::atomic<bool> stops_{false};
  std::thread thread_;  ///< last: it uses the rest
};

}  // namespace runbook::campaign
