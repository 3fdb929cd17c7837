#pragma once
// Selects the cases of a long test: RUNBOOK_SHARE percent of them, chosen by RUNBOOK_SEED.

#include <algorithm>
#include <cstdlib>
#include <string>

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

/// The source of a test's random choices: RUNBOOK_SEED, which the test scripts set. Default: 1.
inline unsigned seed() {
  const char* text = std::getenv("RUNBOOK_SEED");
  return text == nullptr ? 1 : static_cast<unsigned>(std::stoul(text));
}

/// The first case to try, from 1 to stride(). Other seeds give the other cases their turn.
inline int first_case() {
  return 1 + static_cast<int>(seed() % static_cast<unsigned>(stride()));
}

}  // namespace runbook::test
