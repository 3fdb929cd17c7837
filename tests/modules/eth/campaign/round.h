#pragma once
// One round: two stores pay with the same two keys through all kinds of bad luck, a person
// interferes, and in the end the chain is asked what was paid.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace runbook::campaign {

struct RoundPlan {
  std::uint64_t seed = 0;
  int payments = 30;
  bool has_bad_luck = true;  ///< else nothing fails, and nobody interferes
};

struct RoundResult {
  std::uint64_t seed = 0;
  std::vector<std::string> causes;  ///< what was wrong; empty if all was right
  std::string story;
  int kills = 0;                       ///< sessions that SIGKILL ended
  int stops = 0;                       ///< sessions that SIGINT or SIGTERM ended
  int payments = 0;                    ///< on the chain in the end
  std::map<std::string, int> answers;  ///< how often each meaning of node_answers() was given
};

RoundResult play(const RoundPlan& plan);

}  // namespace runbook::campaign
