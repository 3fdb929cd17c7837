#pragma once
// What was seen from outside: each transaction that anybody asked to send, and what the chain has,
// had and lost. Written by the threads of the gateway and of the weather.

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "tests/modules/eth/campaign/signed_bytes.h"

namespace runbook::campaign {

class Witness {
 public:
  void saw_bytes(const SignedBytes& bytes);
  void saw_block(std::uint64_t number, const Json& block);
  /// All blocks above this one are gone; returns the transactions that were in them.
  std::vector<SignedBytes> lost_blocks_above(std::uint64_t number);

  /// Hashes; receivers are written in lower case.
  std::set<std::string> signed_for(const std::string& receiver) const;
  std::set<std::string> mined_for(const std::string& receiver) const;  ///< at any time
  int count_now(const std::string& receiver) const;                    ///< on the chain
  std::uint64_t newest_transaction() const;  ///< its block; 0 if there is none
  int reorganisations() const;

 private:
  mutable std::mutex mutex_;
  std::map<std::string, SignedBytes> bytes_;  ///< by hash
  std::map<std::string, std::set<std::string>> signed_, mined_;
  std::multimap<std::uint64_t, std::pair<std::string, std::string>> chain_;  ///< receiver, hash
  int reorganisations_ = 0;
};

}  // namespace runbook::campaign
