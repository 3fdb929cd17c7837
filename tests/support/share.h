#pragma once
// How much of a long test there is time for: RUNBOOK_SHARE, in percent (tests/real/parts.sh).

#include <algorithm>
#include <cstdlib>
#include <random>

namespace runbook::test {

/// 1 to 100; 100 where nothing is said.
inline int share() {
  const char* text = std::getenv("RUNBOOK_SHARE");
  return text == nullptr ? 100 : std::clamp(std::atoi(text), 1, 100);
}

/// One case of so many is tried; 1 for all.
inline int stride() {
  return 100 / share();
}

/// From 1 to stride(): where to begin, so that each case has its turn.
inline int first_case() {
  std::random_device random;
  return 1 + static_cast<int>(random() % static_cast<unsigned>(stride()));
}

}  // namespace runbook::test
