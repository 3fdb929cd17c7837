// Whether runbook may handle money. The long case plays rounds from RUNBOOK_SEED for as long as
// RUNBOOK_CAMPAIGN_SECONDS says (180), six at a time; RUNBOOK_CAMPAIGN_ROUNDS ends it after so
// many, and RUNBOOK_CAMPAIGN_SEED repeats one round and prints its story.
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <mutex>
#include <thread>

#include "tests/modules/eth/campaign/node_answers.h"
#include "tests/modules/eth/campaign/round.h"
#include "tests/support/catch.h"
#include "tests/support/share.h"

using namespace runbook::campaign;

namespace {

constexpr int kAtATime = 6;  // they wait for blocks most of the time
constexpr std::uint64_t kSeeds = 1'000'000'000;
constexpr std::uint64_t kRoundsPerSeed = 1000;  // so that adjacent seeds play different rounds

std::uint64_t number_from(const char* variable, std::uint64_t fallback) {
  const char* text = std::getenv(variable);
  return text == nullptr || *text == '\0' ? fallback : std::stoull(text);
}

std::string how_to_repeat(std::uint64_t seed) {
  return fmt::format(
      "RUNBOOK_CAMPAIGN_SEED={} build/tests/modules/eth/campaign/test_campaign '[.campaign]'",
      seed);
}

/// Plays rounds until the time is over, and gathers what they found.
class Rounds {
 public:
  void play_all() {
    const std::uint64_t repeated = number_from("RUNBOOK_CAMPAIGN_SEED", 0);
    if (repeated != 0) {
      add(play({.seed = repeated}), true);
      return;
    }
    std::vector<std::thread> players;
    for (int player = 0; player < kAtATime; ++player) {
      players.emplace_back([this] { play_some(); });
    }
    for (std::thread& player : players) {
      player.join();
    }
  }

  void report() const {
    std::cout << fmt::format(
        "{} rounds, {} failed\n"
        "{} payments, {} sessions killed, {} interrupted; seeds from {} to {}\n"
        "answers that were given:\n",
        rounds_, failed_.size(), payments_, kills_, stops_, first_,
        first_ + static_cast<std::uint64_t>(rounds_) - 1);
    for (const auto& [meaning, count] : answers_) {
      std::cout << fmt::format("{:6}  {}\n", count, meaning);
    }
    // Last, because CI keeps only the end of the output.
    for (const auto& [cause, seeds] : failures_) {
      std::cout << fmt::format("!! {} ({} of {} rounds)\n   {}\n", cause, seeds.size(), rounds_,
                               how_to_repeat(seeds.front()));
    }
  }
  int rounds() const { return rounds_; }
  std::vector<std::uint64_t> failed() const { return failed_; }

 private:
  void play_some() {
    while (std::chrono::steady_clock::now() < end_) {
      const std::uint64_t number = begun_++;
      if (number >= most_) {
        return;
      }
      const RoundResult result = play({.seed = first_ + number});
      const std::lock_guard lock(mutex_);
      add(result, false);
    }
  }

  void add(const RoundResult& result, bool is_told) {
    ++rounds_;
    kills_ += result.kills;
    stops_ += result.stops;
    payments_ += result.payments;
    for (const auto& [meaning, count] : result.answers) {
      answers_[meaning] += count;
    }
    if (!result.causes.empty()) {
      failed_.push_back(result.seed);
    }
    bool is_new = false;
    for (const std::string& cause : result.causes) {
      is_new = is_new || !failures_.contains(cause);
      failures_[cause].push_back(result.seed);
    }
    if (is_told || is_new) {  // one story for each cause is enough to read
      std::cout << fmt::format("== round {}\n{}{}\n", result.seed, result.story,
                               how_to_repeat(result.seed))
                << std::endl;
    }
  }

  const std::chrono::steady_clock::time_point end_ =
      std::chrono::steady_clock::now() +
      std::chrono::seconds(number_from("RUNBOOK_CAMPAIGN_SECONDS", 180));
  const std::uint64_t most_ = number_from("RUNBOOK_CAMPAIGN_ROUNDS", kSeeds);
  std::atomic<std::uint64_t> begun_{0};
  std::mutex mutex_;
  const std::uint64_t first_ = 1 + runbook::test::seed() * kRoundsPerSeed;
  int rounds_ = 0, kills_ = 0, stops_ = 0, payments_ = 0;
  std::vector<std::uint64_t> failed_;  ///< seeds
  std::map<std::string, std::vector<std::uint64_t>> failures_;
  std::map<std::string, int> answers_;
};

}  // namespace

TEST_CASE("where nothing goes wrong, two stores pay with the same keys, and the chain has it all",
          "[chain]") {
  const RoundResult result = play({.seed = 1, .payments = 8, .has_bad_luck = false});
  INFO(result.story);
  CHECK(result.causes.empty());
}

TEST_CASE("through bad luck and second thoughts, all that is wanted is paid once, and nothing else",
          "[.campaign]") {
  Rounds rounds;
  rounds.play_all();
  rounds.report();
  CHECK(rounds.rounds() > 0);
  CHECK(rounds.failed().empty());
}
