#pragma once
// Chooses what happens to a request: by the seed, its method and how many came before it.

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "tests/modules/eth/campaign/node_answers.h"

namespace runbook::campaign {

struct Fate {
  enum class Kind {
    well,
    unheard,  ///< the connection is closed; the node hears nothing
    lost,     ///< the node has acted; then the connection is closed
    twice,    ///< the node is asked two times; the second answer counts
    shuffled  ///< the answers to a batch come in another order
  };
  Kind kind = Kind::well;
  std::chrono::milliseconds delay{0};  ///< others overtake it
  const NodeAnswer* answer = nullptr;
  bool is_heard = false;  ///< by the node, before `answer` is given
};

class Luck {
 public:
  explicit Luck(std::uint64_t seed);
  /// Of a request with these calls. Each of node_answers() comes up before one comes again.
  Fate next(const Json& calls);

 private:
  const NodeAnswer* draw(const Json& calls, std::uint64_t number);

  const std::uint64_t seed_;
  std::map<std::string, std::uint64_t> seen_;  ///< by method
  std::vector<const NodeAnswer*> deck_;
  bool has_refused_ = false;
};

}  // namespace runbook::campaign
