#pragma once
// Selects the cases of a long test: RUNBOOK_SHARE percent of them, chosen by RUNBOOK_SEED.

#include <algorithm>
#include <cstdlib>
#include <initializer_list>
#include <string>
#include <vector>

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

/// Returns the cases to try, at least one. Use it as GENERATE(from_range(sampled({1, 2, 3}))).
template <typename Case>
std::vector<Case> sampled(std::initializer_list<Case> cases) {
  const std::size_t step = std::min(static_cast<std::size_t>(stride()), cases.size());
  std::vector<Case> selected;
  const std::size_t choice = seed() / static_cast<unsigned>(stride());  // independent of first_case
  for (std::size_t index = choice % step; index < cases.size(); index += step) {
    selected.push_back(cases.begin()[index]);
  }
  return selected;
}

}  // namespace runbook::test
