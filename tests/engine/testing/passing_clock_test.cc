// Time that only is waited for passes at once, and waits while something outside takes its time.
#include "engine/io/passing_clock.h"

#include "engine/io/loop.h"
#include "tests/support/catch.h"

using namespace runbook;
using std::chrono::steady_clock;
using namespace std::chrono_literals;

namespace {

constexpr Timestamp kStart = 1'700'000'000'000;

}  // namespace

TEST_CASE("Hours pass at once, and sleepers wake in their order") {
  PassingClock clock(kStart);
  Loop loop(clock);
  std::vector<int> woken;
  const auto wake = [&](int number, std::chrono::milliseconds after) -> Task<void> {
    co_await loop.sleep(after, nullptr);
    woken.push_back(number);
  };
  const auto begin = steady_clock::now();
  loop.spawn(wake(2, 2h));
  loop.spawn(wake(1, 1h));
  loop.spawn(wake(3, 3h));
  loop.run();
  CHECK(woken == std::vector<int>{1, 2, 3});
  CHECK(steady_clock::now() - begin < 10min);
  CHECK(clock.now() >= kStart + std::chrono::milliseconds(3h).count());
  CHECK(clock.now() < kStart + std::chrono::milliseconds(3h + 10min).count());
}

TEST_CASE("Time does not pass while something outside takes its time") {
  PassingClock clock(kStart);
  Loop loop(clock);
  const auto begin = steady_clock::now();
  const auto work = [&]() -> Task<void> {
    const ClockHold hold(clock);
    co_await loop.sleep(50ms, nullptr);
  };
  loop.spawn(work());
  loop.run();
  CHECK(steady_clock::now() - begin >= 50ms);
}
